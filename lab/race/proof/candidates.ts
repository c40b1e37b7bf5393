/** Tries the candidates of one finding on top of the accepted edits, either as drafts or with all checks. */
import { LabError } from '../../error';
import { OutOfTime } from '../../stop';
import { timeoutCaveats, withholdReasonOf } from './doubts';
import type { Edit, TransactionScope } from './edit';
import { recordCures, recordProof } from './record';
import { oneLineError, Rejection } from './rejection';
import type { Attempt, Draft, ProofState, ProofTarget } from './state';

const emptyTransactionScope: TransactionScope = { texts: new Map(), probes: [], conflicts: [], aborting: [], undoing: [], slow: [] };

const rejectAsUnanalysable = (error: unknown): Promise<never> =>
  Promise.reject(new Rejection(`Netsplit cannot tell what it encloses: ${error}`));

const onlyRacedCaveat = 'The other scenarios and your tests did not run with this edit. They run if you fix only this finding.';

/** Rejects a candidate that ends its race, but has a risk. Only `proveAlone` can tell whether to show it to the user. */
class Doubt extends Rejection {}

/** Accepts the first candidate that passes the quick check of its own finding. */
export async function findDraft<Target extends ProofTarget>(
  attempt: Attempt<Target>,
  state: ProofState<Target>,
): Promise<Draft<Target> | undefined> {
  const { passed, rejections } = await tryCandidates(attempt, state, (edit) => checkDraft(attempt, edit, state));
  attempt.isDone = !passed && ![...rejections.values()].some((rejection) => rejection instanceof Doubt);
  for (const [title, rejection] of passed ? [] : rejections) if (!(rejection instanceof Doubt)) attempt.failed.set(title, rejection);
  return passed;
}

/** Accepts the first candidate that passes all checks, and records its proof. */
export async function proveAlone<Target extends ProofTarget>(attempt: Attempt<Target>, state: ProofState<Target>): Promise<void> {
  const { passed } = await tryCandidates(attempt, state, (edit) => checkFully(attempt, edit, state));
  attempt.isDone = true;
  if (passed) await recordCures([passed], state);
}

/** Returns the result of a check. If the check rejects its edit, reverts that and returns the reason. */
export async function orReverted<Result>(
  check: Promise<Result>,
  { bench }: Pick<ProofState<unknown>, 'bench'>,
): Promise<Result | LabError> {
  try {
    return await check;
  } catch (error) {
    if (!(error instanceof LabError) || bench.lab.signal.aborted) throw error;
    await bench.revert();
    return error;
  }
}

async function tryCandidates<Target extends ProofTarget>(
  attempt: Attempt<Target>,
  state: ProofState<Target>,
  check: (edit: Edit) => Promise<Draft<Target>>,
): Promise<{ readonly passed?: Draft<Target>; readonly rejections: ReadonlyMap<string, LabError> }> {
  const { bench, judge, attempts, deadline, progress } = state;
  const { target, index } = attempt;
  const edits = [...(await judge.editsFor(target, bench.texts))];
  const rejections = new Map<string, LabError>();
  let completions: readonly Edit[] = [];
  attempt.tried = [];
  for (const edit of edits) {
    if (performance.now() > deadline) throw new OutOfTime();
    if (!state.hasBaseline) await recordBaseline(state);
    const known = attempt.failed.get(edit.title);
    if (!known) progress?.(`Trying a fix for finding ${index + 1} of ${attempts.length}, ${target.name}: ${edit.title}`);
    const result = known ?? (await orReverted(check(edit), state));
    if (!(result instanceof LabError)) return { passed: result, rejections };
    // Candidates can share a title. A doubt wins, so that its candidate is run again.
    if (!(rejections.get(edit.title) instanceof Doubt)) rejections.set(edit.title, result);
    attempt.tried.push({ title: edit.title, reason: result instanceof Doubt ? result.message : oneLineError(result.message) });
    // If the edit uncovered a second race, queue edits that fix both. Do so once per finding, and at the end, since a single sufficient
    // edit is better.
    if (completions.length === 0) {
      completions = (await judge.completionsOf?.(target, edit, result, bench.texts)) ?? [];
      edits.push(...completions);
    }
  }
  return { rejections };
}

async function recordBaseline<Target>(state: ProofState<Target>): Promise<void> {
  const { attempts, judge, tests, progress } = state;
  progress?.('Running the calls alone, to compare the edits with');
  // Prefetch the call graph. A Mix error surfaces later, when an edit needs the graph.
  const reading = tests.readCode().catch(() => {});
  await judge.prepare(attempts.map(({ target }) => target)).finally(() => reading);
  state.hasBaseline = true;
}

/** Applies a candidate with its coverage probes. Returns it with the caveats that this reveals. */
async function apply<Target extends ProofTarget>(
  target: Target,
  edit: Edit,
  { bench }: ProofState<Target>,
): Promise<{ readonly edit: Edit; readonly enclosure: TransactionScope }> {
  const enclosure = (await target.enclosureOf?.(edit, bench.texts).catch(rejectAsUnanalysable)) ?? emptyTransactionScope;
  const warnings = await bench.apply(edit, enclosure.texts);
  const caveats = [...edit.caveats, ...timeoutCaveats(enclosure), ...warnings.map((text) => `The compiler warns: ${oneLineError(text)}`)];
  return { edit: { ...edit, caveats }, enclosure };
}

export async function checkDraft<Target extends ProofTarget>(
  attempt: Attempt<Target>,
  candidate: Edit,
  state: ProofState<Target>,
): Promise<Draft<Target>> {
  const { bench, judge, tests } = state;
  const { edit, enclosure } = await apply(attempt.target, candidate, state);
  await judge.verifyFix(attempt.target, 'quick');
  const reach = await tests.reachOf(edit, (affected) => judge.testsThrough(affected));
  const findDoubt = async () => withholdReasonOf(enclosure, await bench.covered(enclosure));
  await judge.exercise(reach, async () => (await findDoubt())?.because !== 'not-run');
  const doubt = await findDoubt();
  if (doubt) throw new Doubt(doubt.reason);
  bench.accept(edit);
  judge.accept();
  return { attempt, edit, reach };
}

async function checkFully<Target extends ProofTarget>(
  attempt: Attempt<Target>,
  candidate: Edit,
  state: ProofState<Target>,
): Promise<Draft<Target>> {
  const { bench, judge, tests, progress } = state;
  const { edit, enclosure } = await apply(attempt.target, candidate, state);
  const callers = await bench.watchCallers(edit);
  const own = await judge.verifyFix(attempt.target, 'full');
  const risk = withholdReasonOf(enclosure, await bench.covered(enclosure));
  // No further check can clear such a risk. `--finding` still runs them all, for a user who considers the edit.
  if (risk && risk.because !== 'not-run' && state.attempts.length > 1) {
    await bench.onNodes((vm) => callers.collect(vm));
    attempt.withheld ??= { ...risk, edit: callers.annotate({ ...edit, caveats: [onlyRacedCaveat, ...edit.caveats] }) };
    throw new Doubt(risk.reason);
  }
  const reach = await tests.reachOf(edit, (affected) => judge.testsThrough(affected));
  progress?.('Racing the other scenarios through the edit');
  await judge.verifyNoRegressions([reach]);
  await bench.onNodes((vm) => callers.collect(vm));
  const uncovered = withholdReasonOf(enclosure, await bench.covered(enclosure));
  // The tests need not run if an earlier candidate is already kept to show to the user.
  if (uncovered && attempt.withheld?.because === 'not-run') throw new Rejection(uncovered.reason);
  const failing = await tests.compare(reach.tests, () => bench.apply(edit, enclosure.texts), callers);
  if (uncovered && failing) throw new Rejection(failing.reason);
  const draft = { attempt, edit: callers.annotate(edit), reach };
  const doubt = uncovered ?? failing;
  if (doubt) {
    // Prefer to show an edit whose only flaw is an untested branch (`not-run`) to one with a known problem, such as a failing test.
    if (!attempt.withheld || doubt.because === 'not-run') attempt.withheld = { ...doubt, edit: draft.edit };
    throw new Doubt(doubt.reason);
  }
  bench.accept(edit);
  tests.accept();
  judge.accept();
  recordProof(draft, own, state);
  return draft;
}
