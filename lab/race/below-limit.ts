/** Finds the state one below a limit by repeating a recorded call, and chooses the rivals to try from such a state. */
import type { NodeCount, Side } from '../history/race';
import { sides } from '../oracles/race/outcome';
import { defaultLimits } from './examine';
import type { Runner } from './runner';
import type { Scenario } from './scenario';

/** A pair, and which of its calls to repeat at most `repeats` times. */
export interface LimitSearch {
  readonly scenario: Scenario;
  readonly side: Side;
  readonly repeats: number;
}

/** The time limit for repeating one call. A call can be slow with few statements, as when it hashes a password. */
const repeatTimeLimitMs = 3000;
const maxRivalsPerFunction = 2;

/**
 * Repeats the call until it is refused, and returns the scenario with rows that allow exactly one more call. Returns false if no such limit
 * is found.
 */
export async function scenarioBelowLimit(search: LimitSearch, nodes: NodeCount, runner: Runner): Promise<Scenario | false> {
  const { repeats: _, ...scenario } = search.scenario;
  const { setup } = scenario;
  const { repeat } = await runner.stage({ ...scenario, a: scenario[search.side] }, { ...defaultLimits, ...scenario.limits });
  if (!repeat || setup?.kind !== 'recorded' || !setup.withRows) return false;
  const { successes, ending } = await repeat(nodes, search.repeats, repeatTimeLimitMs);
  // If only one call succeeds, the recorded rows are already one below the limit.
  if (ending !== 'refused' || successes < 2) return false;
  const again = await repeat(nodes, successes - 1);
  const rows = again.ending === 'bound' && (await runner.lab.database?.snapshot());
  // These calls succeeded before the database was restored, so a rejection now suggests a limit in memory, such as a rate limiter. Restart
  // the application, or that limit would reject other scenarios' calls too.
  if (!rows) await runner.stop();
  return rows ? { ...scenario, setup: setup.withRows(rows, again.movedTo) } : false;
}

/**
 * Chooses the `rivals` that may compete for the last unit of something. `limited` are the scenarios with `repeats` whose function may have
 * a limit. Pairs of two such functions come first.
 */
export function limitSearchesFor(rivals: readonly Scenario[], limited: readonly Scenario[]): readonly LimitSearch[] {
  const repeatsBySubject = new Map(limited.map(({ subjects, repeats }) => [subjects?.[0], repeats]));
  const choices = rivals
    .filter(({ subjects }) => subjects?.[0] !== subjects?.[1])
    .map((scenario) =>
      sides.flatMap((side, index) => {
        const subject = scenario.subjects?.[index];
        const repeats = repeatsBySubject.get(subject);
        return repeats ? [{ scenario, side, repeats, subject }] : [];
      }),
    )
    .sort((x, y) => y.length - x.length);
  const chosen: (typeof choices)[number] = [];
  for (const searches of choices) {
    const search = searches.find(({ subject }) => chosen.filter((other) => other.subject === subject).length < maxRivalsPerFunction);
    if (search) chosen.push(search);
  }
  return chosen;
}
