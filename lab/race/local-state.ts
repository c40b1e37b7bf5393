/** Finds the in-memory state that makes a serial order end differently on two nodes than on one. */
import type { Run, Step } from '../history/race';
import { isNodeLocal, touchSameState } from './culprit';
import { isOperation } from './search';

export interface LocalStateCause {
  /** The steps on two nodes, including those in memory. */
  readonly steps: readonly Step[];
  /** The write that stays on its node, or the request to a process. */
  readonly culprit: Step;
  /** The named tables and caches that the first call writes, and that the second uses before it takes another path. */
  readonly tables: readonly string[];
}

/** Compares one serial order on `one` node and on `two`. What the second call uses after the runs part cannot have made them part. */
export function localStateCauseOf(one: Run, two: Run): LocalStateCause | undefined {
  const steps = two.steps.filter(isOperation);
  const isSecond = (step: Step) => isOperation(step) && step.side === two.order?.[1];
  const [expected, actual] = [one.steps.filter(isSecond), steps.filter(isSecond)];
  const parting = actual.findIndex(({ label }, index) => label !== expected[index]?.label);
  const common = parting < 0 ? actual : actual.slice(0, parting);

  const writes = steps.filter((step) => !isSecond(step) && step.effect === 'write' && isNodeLocal(step));
  const culprits = common.flatMap((step) =>
    step.store === 'process' ? [step] : writes.filter((write) => touchSameState(write, step)).slice(-1),
  );
  // If the runs never part, the last message to a process may only announce the result.
  const culprit = (parting < 0 ? culprits.filter(isNodeLocal).at(-1) : undefined) ?? culprits.at(-1);
  return culprit && { steps, culprit, tables: [...new Set(culprits.flatMap(({ target }) => target ?? []))] };
}
