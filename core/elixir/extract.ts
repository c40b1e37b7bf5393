/** Text → the facts of one file. */

import type { FileFacts } from './facts';
import { children, type Expr } from './ir';
import { lower } from './lower';
import { loadParser } from './parser';
import { type PackedTree, unpack } from './read';
import type { Expanding } from './scope';
import { step } from './step-budget';

/** Extracts the facts of a file. Never throws: broken source yields fewer facts. */
export type Extract = (path: string, text: string, expanding?: Expanding) => FileFacts;

/** Loads the grammar, once per process or worker. `treeOf` may know a tree that was made elsewhere. */
export async function createExtractor(treeOf = (text: string, parse: (text: string) => PackedTree) => parse(text)): Promise<Extract> {
  const { pack } = await loadParser();
  return (path, text, expanding) => extract(treeOf(text, pack), path, text, expanding);
}

function extract(tree: PackedTree, path: string, text: string, expanding?: Expanding): FileFacts {
  const { exprs, ...lowered } = lower(unpack(tree), text, expanding);
  let parents: Int32Array | undefined;
  return {
    path,
    text,
    ...lowered,
    byId: exprs,
    get exprs() {
      step(exprs.length);
      return exprs;
    },
    // Most files are only searched for calls: who holds whom is worked out when it is first asked.
    get parents() {
      parents ??= parentsOf(exprs);
      return parents;
    },
  };
}

function parentsOf(exprs: readonly Expr[]): Int32Array {
  const parents = new Int32Array(exprs.length).fill(-1);
  for (const expr of exprs) {
    switch (expr.kind) {
      // Of the most frequent kinds no list of children is made.
      case 'atom':
      case 'alias':
      case 'variable':
        break;
      case 'pair':
        parents[expr.key.id] = expr.id;
        parents[expr.value.id] = expr.id;
        break;
      default:
        for (const child of children(expr)) parents[child.id] = expr.id;
    }
  }
  return parents;
}
