/** Which failures are counted but not reported. */
import type { Run } from '../history/race';
import type { Failed, FailureKind } from '../oracles/race/verdict';
import type { Scenario } from './scenario';

/** Nobody chose the recorded pairs, and most such failures of theirs are a double delete or a unique index at work. */
export function acceptedKinds({ accept, a }: Pick<Scenario, 'accept' | 'a'>): readonly FailureKind[] {
  return accept ?? (a.kind === 'recorded' ? ['hangs', 'raises', 'answers'] : []);
}

/**
 * Two buyers who both get the last item leave the same row as one does. Only an explicit `accept` hides that. Two calls that both set a status or a
 * time, as in a double cancel, change no number and stay accepted.
 */
export function isAccepted(scenario: Pick<Scenario, 'accept' | 'a'>, { kind, bothSucceed, run }: Failed): boolean {
  const updaters = new Set(run.steps.filter(({ store, label }) => store === 'sql' && label.startsWith('UPDATE')).map(({ side }) => side));
  const isLostUpdate = kind === 'answers' && bothSucceed === true && updaters.size === 2 && changesNumber(run);
  return acceptedKinds(scenario).includes(kind) && !(isLostUpdate && scenario.accept === undefined);
}

/** Whether a table that kept its number of rows has another number in some column. References do not count. */
function changesNumber({ before, rows }: Run): boolean {
  return Object.entries(rows).some(([table, after]) => {
    const earlier = before[table] ?? [];
    if (earlier.length !== after.length) return false;
    return Object.keys(after[0] ?? {}).some((column) => {
      const [old = [], now = []] = [earlier, after].map((list) =>
        list.flatMap((row) => (/^-?[\d.]+$/.test(row[column] ?? '') ? [row[column]] : [])).sort(),
      );
      return !/(?:^|_)id$/.test(column) && old.length === now.length && old.join() !== now.join();
    });
  });
}
