/**
 * The entry point for proving fixes. It drafts an edit for each finding, and checks the drafts as a set. The findings that this leaves
 * open get all checks for each candidate. A `Judge` runs the checks that depend on the kind of finding.
 */
import { LabError } from '../../error';
import { type Stop, stopOf } from '../../stop';
import { proveAlone } from './candidates';
import { verdictsOf } from './doubts';
import type { Fix } from './edit';
import { EditSet } from './edit-set';
import { countProven } from './record';
import { oneLineError } from './rejection';
import type { Attempt, Judge, ProofOptions, ProofState, ProofTarget } from './state';
import { EditTestRunner } from './tests';
import type { Workbench } from './workbench';

/** Returns a result for each target. The proven edits and the drafts are kept if an interrupt, the deadline or a lab error stops it. */
export async function prove<Target extends ProofTarget>(
  targets: readonly Target[],
  bench: Workbench,
  judge: Judge<Target>,
  options: ProofOptions,
): Promise<{ readonly fixes: readonly Fix[]; readonly stop: Stop | undefined }> {
  const attempts = targets.map((target, index): Attempt<Target> => ({ target, index, tried: [], failed: new Map(), isDone: false }));
  const state = { ...options, bench, judge, attempts, tests: new EditTestRunner(bench, options), hasBaseline: false };
  // A single finding has nothing to share its checks with.
  const waiting = attempts.length > 1 ? [...attempts] : [];
  let set: EditSet<Target> | undefined;
  let stop: Stop | undefined;
  try {
    bench.lab.signal.throwIfAborted();
    while (waiting.length > 0) {
      set = new EditSet(state);
      await proveSet(set, waiting, state);
    }
    await proveEach(attempts, state);
  } catch (error) {
    stop =
      stopOf(error, options.signal) ?? (error instanceof LabError ? { why: 'error', message: oneLineError(error.message) } : undefined);
    if (!stop) throw error;
  }
  const drafts = new Map(set?.drafts.map(({ attempt, edit }, at) => [attempt.index, { edit, turn: countProven(state) + at }]));
  const fixes = attempts.map(({ index, fix, tried, withheld, isDone }): Fix => {
    const draft = drafts.get(index);
    const stopped = isDone ? undefined : stop?.message;
    return fix ?? { status: 'unproven', ...verdictsOf(tried, withheld), ...(draft && { draft }), ...(stopped && { stopped }) };
  });
  return { fixes, stop };
}

/** Takes findings off `waiting` for a third of the remaining time, so that the rest is left to prove their drafts. */
async function proveSet<Target extends ProofTarget>(
  set: EditSet<Target>,
  waiting: Attempt<Target>[],
  state: ProofState<Target>,
): Promise<void> {
  const closing = performance.now() + (state.deadline - performance.now()) / 3;
  const isLate = () => performance.now() > closing;
  const taken: Attempt<Target>[] = [];
  for (const attempt of waiting) {
    taken.push(attempt);
    if (!attempt.fix) await set.add(attempt, isLate);
    if (isLate()) break;
  }
  waiting.splice(0, taken.length);
  const drafted = set.drafts.map(({ attempt }) => attempt);
  if (await set.prove()) return;
  state.progress?.('The edits fail a check together, so each is checked by itself.', 'notice');
  // A faulty draft may have caused the rejections that came after it.
  for (const attempt of taken) {
    attempt.isDone = false;
    attempt.failed.clear();
  }
  await proveEach([...drafted, ...taken], state);
}

async function proveEach<Target extends ProofTarget>(attempts: readonly Attempt<Target>[], state: ProofState<Target>): Promise<void> {
  for (const attempt of attempts) if (!attempt.fix && !attempt.isDone) await proveAlone(attempt, state);
}
