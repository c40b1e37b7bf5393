/** Parses the text of a file and lowers it to `FileFacts`. */

import type { FileFacts } from './facts';
import { children, type Expr } from './ir';
import { type LoweredFile, lower } from './lower';
import { loadParser } from './parser';
import { type PackedTree, unpack } from './read';
import type { MacroContext } from './scope';
import { countSteps } from './step-budget';

/** Extracts the facts of a file. Never throws: broken source yields fewer facts. */
export type Extract = (path: string, text: string, expanding?: MacroContext) => FileFacts;

/** Loads the grammar, once per process or worker. `treeOf` lets the caller supply an already parsed tree. */
export async function createExtractor(treeOf = (text: string, parse: (text: string) => PackedTree) => parse(text)): Promise<Extract> {
  const { pack } = await loadParser();
  return (path, text, expanding) => extract(treeOf(text, pack), path, text, expanding);
}

const extract = (tree: PackedTree, path: string, text: string, expanding?: MacroContext): FileFacts =>
  factsOf(path, text, lower(unpack(tree), text, expanding));

export const factsOf = (path: string, text: string, lowered: LoweredFile): FileFacts => new Facts(path, text, lowered);

/** This is a class because V8 stores an object literal with getters as a hash table, and every query reads this object. */
class Facts implements FileFacts {
  readonly path: string;
  readonly text: string;
  readonly modules: FileFacts['modules'];
  readonly script: Expr;
  readonly comments: FileFacts['comments'];
  readonly declarations: FileFacts['declarations'];
  readonly calls: FileFacts['calls'];
  readonly captures: FileFacts['captures'];
  readonly byId: readonly Expr[];
  readonly owners: FileFacts['owners'];
  readonly broken: boolean;
  readonly errorAt: number | undefined;
  readonly tooDeepAt: number | undefined;
  private knownParents: Int32Array | undefined;

  constructor(path: string, text: string, lowered: LoweredFile) {
    this.path = path;
    this.text = text;
    this.modules = lowered.modules;
    this.script = lowered.script;
    this.comments = lowered.comments;
    this.declarations = lowered.declarations;
    this.calls = lowered.calls;
    this.captures = lowered.captures;
    this.byId = lowered.exprs;
    this.owners = lowered.owners;
    this.broken = lowered.broken;
    this.errorAt = lowered.errorAt;
    this.tooDeepAt = lowered.tooDeepAt;
  }

  get exprs(): readonly Expr[] {
    countSteps(this.byId.length);
    return this.byId;
  }

  /** Computed on first use, since most files are only searched for calls. */
  get parents(): Int32Array {
    this.knownParents ??= parentsOf(this.byId);
    return this.knownParents;
  }
}

function parentsOf(exprs: readonly Expr[]): Int32Array {
  const parents = new Int32Array(exprs.length).fill(-1);
  for (let id = 0; id < exprs.length; id++) {
    const expr = exprs[id] as Expr;
    switch (expr.kind) {
      // Fast path: avoid allocating a list of children for the most frequent kinds.
      case 'atom':
      case 'alias':
      case 'variable':
        break;
      case 'pair':
        parents[expr.key.id] = id;
        parents[expr.value.id] = id;
        break;
      default: {
        const parts = children(expr);
        for (let at = 0; at < parts.length; at++) parents[(parts[at] as Expr).id] = id;
      }
    }
  }
  return parents;
}
