/** Callbacks of `Phoenix.Tracker` and `Phoenix.Presence` that run on every node for each change, in the process of the tracker. */

import { isInTask } from '../../../analysis/processes';
import { calledFunction, everyCallSeen } from '../../../analysis/values';
import { exprsIn, type FileFacts, type FunctionClause, type FunctionDef } from '../../../elixir/facts';
import type { Call, Capture } from '../../../elixir/ir';

const callbacks: Readonly<Record<string, readonly string[]>> = {
  'Phoenix.Tracker': ['handle_diff/2'],
  'Phoenix.Presence': ['handle_metas/4'],
};

/** A function of a tracker that runs on every node for each change. */
export interface DiffCallback {
  readonly def: FunctionDef;
  /** The clauses of the callback, and those of the private functions that run for it. */
  readonly clauses: readonly FunctionClause[];
}

/** The callbacks of all trackers of the file. */
export function diffCallbacks(file: FileFacts): readonly DiffCallback[] {
  return file.modules.flatMap((module) => {
    const names = module.behaviours.flatMap((behaviour) => callbacks[behaviour] ?? []);
    const defs = module.functions.filter((def) => names.includes(`${def.name}/${def.arity}`));
    return defs.map((def) => ({ def, clauses: reachedBy(file, def) }));
  });
}

function reachedBy(file: FileFacts, def: FunctionDef): readonly FunctionClause[] {
  const reached = new Set<FunctionDef>([def]);
  for (const each of reached) {
    for (const call of callsInside(file, each.clauses)) {
      const callee = call.kind === 'call' ? calledFunction(file, call) : undefined;
      if (callee && everyCallSeen(file, callee) && !isInTask(file, call)) reached.add(callee);
    }
  }
  return [...reached].flatMap((each) => each.clauses);
}

/** The calls that stand in the clauses, and the functions that are handed on there, in the order of the text. */
export function callsInside(file: FileFacts, clauses: readonly FunctionClause[]): readonly (Call | Capture)[] {
  const inOrder = [...clauses].sort((a, b) => a.ids.start - b.ids.start);
  return inOrder.flatMap((clause) => exprsIn(file, clause).filter((e) => e.kind === 'call' || e.kind === 'capture'));
}
