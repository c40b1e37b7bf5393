/** Callbacks of `Phoenix.Tracker` and `Phoenix.Presence` that run on every node for each change, in the process of the tracker. */

import { isInTask } from '../../../analysis/processes/entry-points';
import { clausesOf, exprsRunBy } from '../../../analysis/values/data-flow';
import type { FileFacts, FunctionDef } from '../../../elixir/facts';
import type { Call, Capture } from '../../../elixir/ir';

const diffCallbacksByBehaviour: Readonly<Record<string, readonly string[]>> = {
  'Phoenix.Tracker': ['handle_diff/2'],
  'Phoenix.Presence': ['handle_metas/4'],
};

/** A function of a tracker that runs on every node for each change. */
export interface DiffCallback {
  readonly def: FunctionDef;
  /** The calls and function captures in the callback and in the same-file functions that it runs. */
  readonly calls: readonly (Call | Capture)[];
}

/** The callbacks of all trackers of the file. */
export function diffCallbacks(file: FileFacts): readonly DiffCallback[] {
  return file.modules.flatMap((module) => {
    const names = module.behaviours.flatMap((behaviour) => diffCallbacksByBehaviour[behaviour] ?? []);
    const defs = module.functions.filter((def) => names.includes(`${def.name}/${def.arity}`));
    return defs.map((def) => {
      const run = exprsRunBy(file, clausesOf(def), (e) => e.kind === 'call' && e.module === module.name && isInTask(file, e));
      return { def, calls: run.filter((e) => e.kind === 'call' || e.kind === 'capture') };
    });
  });
}
