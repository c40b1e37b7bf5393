/**
 * Tries the edits of each finding in turn, on top of those that are already proven. The cheapest check comes first. It knows no kind of finding:
 * a `Judge` runs the experiments. Start here.
 */
import { LabError } from '../../error';
import { OutOfTime, type Stop, stopOf } from '../../stop';
import type { Edit, Fix, Rejected } from './edit';
import { type Round, withFewestEdits } from './fewest';
import { brief } from './rejection';
import { deadlock } from './sightings';
import { type Reach, Tests } from './tests';
import type { Workbench } from './workbench';

/** Its methods return what they ran, as clauses, or throw a `Rejection`. */
export interface Judge<Target> {
  /** Notes how the code behaves without any edit. */
  prepare(targets: readonly Target[]): Promise<void>;
  /** The best first. `texts` are those that the accepted edits have left. */
  editsFor(target: Target, texts: ReadonlyMap<string, string>): Promise<readonly Edit[]>;
  /** The first check of an edit that has just been applied: the finding is gone, and its code does what it did. */
  cures(target: Target): Promise<readonly string[]>;
  /** If `cures` rejected an edit for a second cause: that edit together with each of those for the second. */
  completionsOf?(target: Target, edit: Edit, rejection: Error, texts: ReadonlyMap<string, string>): Promise<readonly Edit[]>;
  /** The files of the tests that were seen to run such code. The call graph may miss them. */
  testsThrough(reach: Reach): readonly string[];
  /** Nothing else that the edit can affect gets worse. */
  sparesOthers(reach: Reach): Promise<readonly string[]>;
  /** The edit stays. */
  accept(): void;
  /** Undefined unless the accepted edits have removed this finding too. */
  isCured(target: Target): Promise<readonly string[] | undefined>;
  /** Whether all code that the finding is about runs one of these edits. */
  liesWithin(target: Target, reaches: readonly Reach[]): boolean;
  /** No edit is accepted any more. */
  reset(): void;
}

export interface ProofOptions {
  readonly signal?: AbortSignal | undefined;
  /** A time of `performance.now()`. */
  readonly deadline: number;
  readonly progress?: ((message: string) => void) | undefined;
}

const sentence = (clauses: readonly string[]) => `${clauses.join('; ').replace(/^./, (letter) => letter.toUpperCase())}.`;

/** Returns a fix for each target. After an interruption or an error of the lab, the edits that are proven stay so. */
export function prove<Target extends { readonly name: string }>(
  targets: readonly Target[],
  bench: Workbench,
  judge: Judge<Target>,
  options: ProofOptions,
): Promise<Pick<Round, 'fixes' | 'stop'>> {
  return withFewestEdits([...targets.keys()], (order) => proveInOrder(targets, order, bench, judge, options));
}

/** Begins with the code as it is without any edit. */
async function proveInOrder<Target extends { readonly name: string }>(
  targets: readonly Target[],
  order: readonly number[],
  bench: Workbench,
  judge: Judge<Target>,
  { signal, deadline, progress }: ProofOptions,
): Promise<Round> {
  const reaches: Reach[] = [];
  const tests = new Tests(bench, deadline);
  const entries = targets.map((target) => ({ target, tried: [] as Rejected[], isDone: false, fix: undefined as Fix | undefined }));

  async function attempt(target: Target, edit: Edit): Promise<{ edit: Edit; proof: string; turn: number } | LabError> {
    try {
      const warnings = await bench.apply(edit);
      const own = await judge.cures(target);
      const { reach, ran } = await tests.passAsBefore(edit, (affected) => judge.testsThrough(affected));
      const others = await judge.sparesOthers(reach);
      bench.accept(edit);
      tests.accept();
      judge.accept();
      reaches.push(reach);
      const caveats = [...edit.caveats, ...warnings.map((text) => `The compiler warns: ${brief(text)}`)];
      return { edit: { ...edit, caveats }, proof: sentence([...own, ran, ...others]), turn: reaches.length - 1 };
    } catch (error) {
      if (!(error instanceof LabError) || bench.lab.signal.aborted) throw error;
      await bench.revert();
      return error;
    }
  }

  let stop: Stop | undefined;
  try {
    bench.lab.signal.throwIfAborted();
    if (bench.texts.size === 0) await judge.prepare(targets);
    else {
      progress?.('Trying whether fewer edits are enough');
      await bench.reset();
      judge.reset();
    }
    for (const [index, entry] of [...entries.entries()].sort(([x], [y]) => order.indexOf(x) - order.indexOf(y))) {
      const { target, tried } = entry;
      const edits = entry.fix ? [] : [...(await judge.editsFor(target, bench.texts))];
      let completions: readonly Edit[] = [];
      for (const [at, { afterDeadlock, ...edit }] of edits.entries()) {
        if (performance.now() > deadline) throw new OutOfTime();
        progress?.(`Trying a fix for ${target.name}: ${edit.title}`);
        const result = await attempt(target, edit);
        if (result instanceof LabError) {
          tried.push({ title: edit.title, reason: brief(result.message) });
          if (afterDeadlock && result.message.includes(deadlock)) edits.splice(at + 1, 0, afterDeadlock);
          // Once for a finding, and last: a single edit that is enough is better.
          if (completions.length === 0) {
            completions = (await judge.completionsOf?.(target, edit, result, bench.texts)) ?? [];
            edits.push(...completions);
          }
          continue;
        }
        entry.fix = { status: 'proven', ...result, tried };
        for (const other of entries.filter(({ fix }) => !fix)) {
          const ran = await judge.isCured(other.target);
          if (ran) other.fix = { status: 'cured', by: index, proof: sentence(ran), tried: other.tried };
        }
        break;
      }
      entry.isDone = true;
    }
  } catch (error) {
    stop = stopOf(error, signal) ?? (error instanceof LabError ? { why: 'error', message: brief(error.message) } : undefined);
    if (!stop) throw error;
  }
  const fixes = entries.map(
    ({ fix, tried, isDone }): Fix => fix ?? { status: 'unproven', tried, ...(stop && !isDone && { stopped: stop.message }) },
  );
  const overtaken = entries.flatMap(({ target, fix }, index) =>
    fix?.status === 'proven' && judge.liesWithin(target, reaches.slice(fix.turn + 1)) ? index : [],
  );
  return { fixes, overtaken, ...(stop && { stop }) };
}
