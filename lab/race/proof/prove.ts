/**
 * The entry point for proving fixes. Tries each finding's candidates in turn on top of the proven edits, cheapest check first. A `Judge`
 * runs the checks that depend on the kind of finding.
 */
import { LabError } from '../../error';
import { OutOfTime, type Stop, stopOf } from '../../stop';
import { timeoutCaveats, withholdReasonOf } from './doubts';
import type { Edit, Fix, RejectedEdit, TransactionScope, WithheldEdit } from './edit';
import { type ProofRound, withFewestEdits } from './fewest';
import { oneLineError, Rejection } from './rejection';
import { combineEdits } from './second-cause';
import { type EditReach, EditTestRunner } from './tests';
import type { Workbench } from './workbench';

export interface ProofTarget {
  /** The finding's location, for messages. */
  readonly name: string;
  /** Analyses the code that `edit` wraps in a transaction. `texts` are the sources with the accepted edits applied. */
  enclosureOf?(edit: Edit, texts: ReadonlyMap<string, string>): Promise<TransactionScope>;
}

type ProvenEdit = Omit<Extract<Fix, { status: 'proven' }>, 'status' | 'tried'>;

const emptyTransactionScope: TransactionScope = { texts: new Map(), probes: [], aborting: [], undoing: [], slow: [] };

const rejectAsUnanalysable = (error: unknown): Promise<never> =>
  Promise.reject(new Rejection(`Netsplit cannot tell what it encloses: ${error}`));

/** Checks candidates for one kind of finding. A check returns phrases for the proof text, or throws a `Rejection`. */
export interface Judge<Target> {
  /** Records how the unedited code behaves. */
  prepare(targets: readonly Target[]): Promise<void>;
  /** Returns candidate edits, best first. `texts` are the sources with the accepted edits applied. */
  editsFor(target: Target, texts: ReadonlyMap<string, string>): Promise<readonly Edit[]>;
  /** The first check after a candidate is applied: the finding is gone, and the code otherwise behaves as before. */
  verifyFix(target: Target): Promise<readonly string[]>;
  /** If `edit` was rejected because it uncovered a second race, returns `edit` combined with each candidate for that race. */
  completionsOf?(target: Target, edit: Edit, rejection: Error, texts: ReadonlyMap<string, string>): Promise<readonly Edit[]>;
  /** Returns the test files that were observed to run the edited code, which the call graph may miss. */
  testsThrough(reach: EditReach): readonly string[];
  /** Checks that nothing else that the edit can affect gets worse. */
  verifyNoRegressions(reach: EditReach): Promise<readonly string[]>;
  /** Keeps the current candidate, so that later checks build on its results. */
  accept(): void;
  /** Returns the proof phrases if the accepted edits have fixed this finding too, otherwise `undefined`. */
  proofIfAlreadyFixed(target: Target): Promise<readonly string[] | undefined>;
  /** Whether every call involved in the finding reaches one of these edits. */
  liesWithin(target: Target, reaches: readonly EditReach[]): boolean;
  /** Forgets all accepted edits. */
  reset(): void;
}

export interface ProofOptions {
  readonly signal?: AbortSignal | undefined;
  /** A `performance.now()` timestamp. */
  readonly deadline: number;
  readonly progress?: ((message: string) => void) | undefined;
}

const joinAsSentence = (clauses: readonly string[]) => `${clauses.join('; ').replace(/^./, (letter) => letter.toUpperCase())}.`;

/** Returns a result for each target. Edits proven before an interruption or a lab error are kept. */
export function prove<Target extends ProofTarget>(
  targets: readonly Target[],
  bench: Workbench,
  judge: Judge<Target>,
  options: ProofOptions,
): Promise<Pick<ProofRound, 'fixes' | 'stop'>> {
  const tools = { bench, judge, tests: new EditTestRunner(bench, options), baseline: { isRecorded: false } };
  return withFewestEdits(
    [...targets.keys()],
    (order) => proveInOrder(targets, order, tools, options),
    (order, first) => hasNeedlessEdit(targets, order, first, tools, options),
  );
}

interface ProofTools<Target> {
  readonly bench: Workbench;
  readonly judge: Judge<Target>;
  readonly tests: EditTestRunner;
  /** The unedited code is recorded before the first edit, so a run without edits never pays for it. */
  readonly baseline: { isRecorded: boolean };
}

/**
 * Whether some finding in `overtaken` is fixed even without its own edit. Regenerates the edits in `order` without proving them, and reruns
 * each such finding's scenarios with only the edits before its own.
 */
async function hasNeedlessEdit<Target extends ProofTarget>(
  targets: readonly Target[],
  order: readonly number[],
  { fixes, overtaken }: ProofRound,
  { bench, judge }: ProofTools<Target>,
  { signal, progress }: ProofOptions,
): Promise<boolean | Stop> {
  const isRejected = (error: unknown) => (error instanceof Rejection ? false : Promise.reject(error));
  let all: Edit = { title: '', caveats: [], files: [] };
  try {
    judge.reset();
    for (const index of order) {
      const [target, fix] = [targets[index], fixes[index]];
      if (!target || fix?.status !== 'proven') continue;
      if (overtaken.includes(index)) {
        progress?.(`Trying whether the other edits fix ${target.name} too`);
        await bench.reset();
        await bench.apply(all);
        if (await judge.verifyFix(target).catch(isRejected)) return true;
      }
      if (index === order.at(-1)) break;
      const edits = await judge.editsFor(target, new Map(all.files.map(({ path, after }) => [path, after])));
      const same = edits.find((edit) => edit.title === fix.edit.title) ?? edits[0];
      if (same) all = combineEdits(all, same);
    }
    return false;
  } catch (error) {
    return stopOf(error, signal) ?? (error instanceof LabError ? false : Promise.reject(error));
  }
}

/** The progress of one target within a round. */
interface TargetProgress<Target> {
  readonly target: Target;
  readonly index: number;
  readonly tried: RejectedEdit[];
  isDone: boolean;
  fix: Fix | undefined;
}

interface RoundState<Target> extends ProofTools<Target>, ProofOptions {
  readonly entries: readonly TargetProgress<Target>[];
  /** The code and tables that each accepted edit can affect, in the order of acceptance. */
  readonly reaches: EditReach[];
  readonly withheld: Map<Target, WithheldEdit>;
}

/** Runs one round of proofs, starting from the unedited code. */
async function proveInOrder<Target extends ProofTarget>(
  targets: readonly Target[],
  order: readonly number[],
  tools: ProofTools<Target>,
  options: ProofOptions,
): Promise<ProofRound> {
  const reaches: EditReach[] = [];
  const withheld = new Map<Target, WithheldEdit>();
  const entries = targets.map((target, index): TargetProgress<Target> => ({ target, index, tried: [], isDone: false, fix: undefined }));
  const round: RoundState<Target> = { ...options, ...tools, entries, reaches, withheld };

  let stop: Stop | undefined;
  try {
    tools.bench.lab.signal.throwIfAborted();
    if (tools.baseline.isRecorded) await undoEarlierRound(round);
    for (const entry of [...entries].sort((one, other) => order.indexOf(one.index) - order.indexOf(other.index))) {
      if (!entry.fix) await tryCandidates(entry, round);
      entry.isDone = true;
    }
  } catch (error) {
    stop =
      stopOf(error, options.signal) ?? (error instanceof LabError ? { why: 'error', message: oneLineError(error.message) } : undefined);
    if (!stop) throw error;
  }
  const fixes = entries.map(({ target, fix, tried, isDone }): Fix => {
    const shown = withheld.get(target);
    return fix ?? { status: 'unproven', tried, ...(shown && { withheld: shown }), ...(stop && !isDone && { stopped: stop.message }) };
  });
  const overtaken = entries.flatMap(({ target, fix }, index) =>
    fix?.status === 'proven' && tools.judge.liesWithin(target, reaches.slice(fix.turn + 1)) ? index : [],
  );
  return { fixes, overtaken, ...(stop && { stop }) };
}

async function recordBaseline<Target>({ entries, judge, tests, baseline, progress }: RoundState<Target>): Promise<void> {
  progress?.('Running the calls alone, to compare the edits with');
  // Prefetch the call graph. A Mix error surfaces later, when an edit needs the graph.
  const reading = tests.readCode().catch(() => {});
  await judge.prepare(entries.map(({ target }) => target)).finally(() => reading);
  baseline.isRecorded = true;
}

async function undoEarlierRound<Target>({ bench, judge, progress }: RoundState<Target>): Promise<void> {
  progress?.('Trying the edits again in an order that needs fewer');
  await bench.reset();
  judge.reset();
}

/** Tries a target's candidates until one is proven. A rejection may queue further candidates. */
async function tryCandidates<Target extends ProofTarget>(entry: TargetProgress<Target>, round: RoundState<Target>): Promise<void> {
  const { bench, judge, withheld, deadline, progress } = round;
  const { target, tried } = entry;
  const edits = [...(await judge.editsFor(target, bench.texts))];
  let completions: readonly Edit[] = [];
  for (const edit of edits) {
    if (performance.now() > deadline) throw new OutOfTime();
    if (!round.baseline.isRecorded) await recordBaseline(round);
    progress?.(`Trying a fix for ${target.name}: ${edit.title}`);
    const result = await applyAndCheckCandidate(target, edit, withheld.get(target)?.because === 'not-run', round);
    if (result instanceof LabError) {
      tried.push({ title: edit.title, reason: oneLineError(result.message) });
      // If the edit uncovered a second race, queue edits that fix both. Do so once per finding, and at the end, since a single sufficient
      // edit is better.
      if (completions.length === 0) {
        completions = (await judge.completionsOf?.(target, edit, result, bench.texts)) ?? [];
        edits.push(...completions);
      }
    } else if ('because' in result) {
      tried.push({ title: edit.title, reason: result.reason });
      keepBestWithheld(target, result, round);
    } else {
      entry.fix = { status: 'proven', ...result, tried };
      await markAlsoFixedBy(entry, round);
      return;
    }
  }
}

function keepBestWithheld<Target>(target: Target, result: WithheldEdit, { withheld }: RoundState<Target>): void {
  // Prefer to show an edit whose only flaw is an untested branch (`not-run`) to one with a known problem, such as a failing test.
  if (!withheld.has(target) || result.because === 'not-run') withheld.set(target, result);
}

/** Marks the unfixed targets that this entry's edit has fixed too. */
async function markAlsoFixedBy<Target>({ index }: TargetProgress<Target>, { entries, judge }: RoundState<Target>): Promise<void> {
  for (const other of entries.filter(({ fix }) => !fix)) {
    const ran = await judge.proofIfAlreadyFixed(other.target);
    if (ran) other.fix = { status: 'cured', by: index, proof: joinAsSentence(ran), tried: other.tried };
  }
}

/**
 * Applies and checks one candidate, and reverts it unless it is proven. `hasFallback` means that an earlier unproven candidate is already
 * kept to show to the user. If `withholdReasonOf` then objects to this one, it is rejected without running the tests.
 */
async function applyAndCheckCandidate<Target extends ProofTarget>(
  target: Target,
  edit: Edit,
  hasFallback: boolean,
  { bench, judge, tests, reaches, progress }: RoundState<Target>,
): Promise<ProvenEdit | WithheldEdit | LabError> {
  try {
    const enclosure = (await target.enclosureOf?.(edit, bench.texts).catch(rejectAsUnanalysable)) ?? emptyTransactionScope;
    const apply = () => bench.apply(edit, enclosure.texts);
    const warnings = await apply();
    const callers = await bench.watchCallers(edit);
    const own = await judge.verifyFix(target);
    const reach = await tests.reachOf(edit, (affected) => judge.testsThrough(affected));
    progress?.('Racing the other scenarios through the edit');
    const others = await judge.verifyNoRegressions(reach);
    await bench.onNodes((vm) => callers.collect(vm));
    const uncovered = withholdReasonOf(enclosure, await bench.covered(enclosure));
    if (uncovered && hasFallback) throw new Rejection(uncovered.reason);
    const { verdict, ran, failing } = await tests.compare(reach.tests, apply, callers);
    if (uncovered && failing) throw new Rejection(failing.reason);
    const caveats = [...edit.caveats, ...timeoutCaveats(enclosure), ...warnings.map((text) => `The compiler warns: ${oneLineError(text)}`)];
    const checked = callers.annotate({ ...edit, caveats });
    const doubt = uncovered ?? failing;
    if (doubt) {
      await bench.revert();
      return { ...doubt, edit: checked };
    }
    bench.accept(edit);
    tests.accept();
    judge.accept();
    reaches.push(reach);
    return { edit: checked, proof: `${verdict}: ${[...own, ran, ...others].join('; ')}.`, turn: reaches.length - 1 };
  } catch (error) {
    if (!(error instanceof LabError) || bench.lab.signal.aborted) throw error;
    await bench.revert();
    return error;
  }
}
