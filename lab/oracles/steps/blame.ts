/** Decides whose fault it is when a test passes on one node and fails on two, and no store explains that. */
import type { Crash, Step, TestFailure, Trial } from '../../history/steps';

/**
 * - `application`: its code raised or exited.
 * - `test`: the test's own code depends on one node.
 * - `unknown`: anything else, such as a wrong answer.
 */
export type Blame = 'application' | 'test' | 'unknown';

export interface Blamed extends Omit<Crash, 'place'> {
  readonly blame: Blame;
  /** Where the application raised, if that is known. */
  readonly place?: Crash['place'] | null | undefined;
}

/** `control` is a run of the same test on one node, which passed. */
export function blameOf(trial: Trial, failure: TestFailure, control: Trial): Blamed {
  const { steps } = trial;
  const last = steps.at(-1);
  const own = { message: failure.message, stack: failure.stack, step: steps.length - 1, node: last?.node ?? 'a' };
  if (failure.kind === 'ownership' || (last?.raised && last.isLocal)) return { ...own, blame: 'test' };
  const crash = newCrashIn(trial, control);
  if (crash) return { ...crash, blame: 'application' };
  const isError = failure.kind === 'error' || failure.kind === 'local-call';
  if (isError && (failure.place || (last?.raised && runsApplication(last))))
    return { ...own, blame: 'application', place: failure.place ?? last?.touches.findLast(({ place }) => place)?.place };
  const seesLocalState = (step: Step, index: number) =>
    step.kind === 'look' && step.isLocal && (step === last || seenBy(step) !== seenBy(control.steps[index]));
  const isOfTest = failure.kind === 'mailbox' || failure.kind === 'local-call' || steps.some(seesLocalState);
  return { ...own, blame: isOfTest ? 'test' : 'unknown' };
}

/** Returns a crash that `other` does not have. A test may crash a process on purpose. */
export const newCrashIn = ({ crashes }: Trial, other: Trial): Crash | undefined =>
  crashes.find(({ place }) => !other.crashes.some((each) => each.place.path === place.path && each.place.line === place.line));

/**
 * Returns a crash on a pid of another node. Unlike other crashes, it cannot come from the end of the test, or from timing. It may come from
 * a test that hands its own pid to node b.
 */
export function remotePidCrashIn({ crashes, steps }: Trial): Crash | undefined {
  if (steps.some(({ isLocal, file, node }) => isLocal && file && node === 'b')) return undefined;
  return crashes.find(({ message }) => message.includes('not a local pid'));
}

/**
 * Whether an error of this step comes from the application, even without a frame of it, as after a tail call. The test helpers of a socket
 * raise errors of their own, such as for a missing element.
 */
const runsApplication = ({ kind, file }: Step): boolean => kind === 'request' || kind === 'job' || Boolean(file);

const seenBy = (step: Step | undefined): string | undefined => step?.touches.map(({ saw, does }) => saw ?? does).join();
