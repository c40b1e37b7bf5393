/** Checks which messages a module has clauses for. */

import { exprsIn, type FileFacts, type ModuleDef, onceFor } from '../../elixir/facts';
import { withBlankProse } from '../../elixir/tokens';
import { knownBehaviours, moduleSearchWords } from '../../libraries/functions';
import type { Code } from '../summaries/project-code';
import type { ModuleSummary } from '../summaries/summary';
import { isTuple, shapeOfPattern } from '../values/pattern-matching';

/** Whether any clause in the module, of a function, `case` or `receive`, matches a tuple of this tag and size. */
export function hasClauseForMessage(file: FileFacts, module: ModuleDef, tag: string, size: number): boolean {
  return matchedTupleShapes(module, file).some((shape) => shape[0] === tag && shape.length === size);
}

const matchedTupleShapes = onceFor((module: ModuleDef, file: FileFacts) =>
  exprsIn(file, module).flatMap((e) => (e.kind === 'clause' ? e.patterns.map((pattern) => shapeOfPattern(pattern)).filter(isTuple) : [])),
);

/** The top-level namespaces of libraries with known behaviours. Their `use` injects no project-specific clauses. */
const knownLibraryNamespaces = new Set(['Agent', 'Task', ...moduleSearchWords([...knownBehaviours.keys()])]);

/** Whether a `use` may inject `handle_info` clauses: the used module is unknown, or its source mentions `handle_info`. */
export function mayHaveHiddenClauses(module: ModuleDef | ModuleSummary, code?: Code): boolean {
  return module.uses.some(({ module: used }) => {
    if (knownLibraryNamespaces.has(used.replace(/\..*/, ''))) return false;
    return !code?.moduleNamed(used) || code.gatherAt(used, mentionsHandleInfo).includes(true);
  });
}

const mentionsHandleInfo = ({ text }: FileFacts) => [withBlankProse(text).includes('handle_info')];
