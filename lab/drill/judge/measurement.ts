/** Sums up a drill with `put` and `get`: the answer, what each side of a cut did, and whether that was CP or AP. */
import type { MeasuredSide, Measurement } from '../../../core/picture/types';
import { countWithNoun } from '../../../core/text/words';
import type { DrillHistory } from '../../history/drill';
import { disagreementIn } from '../../oracles/drill/consistency/agreement';
import { storeCallsOf } from '../../oracles/drill/consistency/calls';
import { violationsIn } from '../../oracles/drill/consistency/linearizable';
import { measureCuts } from '../../oracles/drill/consistency/sides';
import type { DrillFailure, DrillStatus } from '../result';

type Table = readonly MeasuredSide[];

const countCells = (table: Table, text: string): number =>
  table.flatMap(({ reads, writes }) => [reads, writes]).filter((cell) => cell === text).length;
const isRefusing = (table: Table): boolean =>
  table.every(({ role, reads, writes }) => role === 'majority' || (reads === 'fail' && writes === 'fail'));

/** Undefined if a cluster's nodes were not compared after its last fault, or could not be read. */
function haveAgreed({ clusters }: DrillHistory): boolean | undefined {
  const outcomes = clusters.flatMap((timeline) => {
    const events = timeline.events.filter(({ type }) => type === 'store-compared' || type === 'links');
    const found = events.flatMap((event) => (event.type === 'store-compared' && disagreementIn(timeline, event.reads)?.kind) || []);
    return events.at(-1)?.type === 'store-compared' ? found : [...found, 'unreadable'];
  });
  if (outcomes.some((kind) => kind !== 'unreadable')) return false;
  return outcomes.length === 0 || undefined;
}

/** Undefined without a successful read, or if the fence may have caused what the calls show. */
export function measurementOf(history: DrillHistory, status: DrillStatus, failures: readonly DrillFailure[]): Measurement | undefined {
  const { consistency: level } = history.drill;
  if (!level) return undefined;
  const byCluster = history.clusters.map(storeCallsOf);
  const served = byCluster.flat().filter(({ isOk }) => isOk);
  if (!served.some(({ kind }) => kind === 'get')) return undefined;
  const violations = byCluster.flatMap(violationsIn).length;
  const agreed = haveAgreed(history);
  const isBroken = agreed === false || (level === 'linearizable' && violations > 0);
  if (isBroken && failures.length === 0) return undefined;

  const tables = history.clusters.flatMap(measureCuts).map(({ sides }) => sides);
  const gaps = (table: Table) => countCells(table, 'too few calls');
  const [sides = []] = [...tables].sort((a, b) => countCells(b, 'stale') - countCells(a, 'stale') || gaps(a) - gaps(b));
  const complete = tables.filter((table) => gaps(table) === 0);
  const always = (holds: (table: Table) => boolean) => complete.length > 0 && complete.every(holds);
  const isAvailable = agreed && always((table) => countCells(table, 'fail') === 0);
  const behaved = violations === 0 && always(isRefusing) ? 'CP' : isAvailable ? 'AP' : undefined;

  const name = level === 'linearizable' ? 'Linearizability' : 'Eventual consistency';
  const clean = `no violation in ${countWithNoun(served.length, 'call')}`;
  const violation = failures.filter(({ rule }) => rule === 'drill-not-linearizable');
  const broken = violation.find(({ scenario }) => scenario === 'cut') ?? violation[0];
  const unbroken = {
    passed: `${name}: ${clean}.`,
    failed: `${name}: ${clean}, but the drill failed for another reason.`,
  }[status as string];
  const headline = isBroken
    ? (broken?.message ?? (agreed === false ? 'Not eventually consistent.' : 'Not linearizable.'))
    : (unbroken ?? `Inconclusive: ${clean}, but the drill could not check everything.`);
  const agreement = agreed === undefined ? 'could not all be compared' : agreed ? 'agreed' : 'did not agree on a written value';
  const conclusion = `The nodes ${agreement} afterwards.${behaved ? ` The store behaved as ${behaved}.` : ''}`;
  return {
    level,
    headline,
    calls: served.length,
    violations,
    sides,
    ...(agreed !== undefined && { agreed }),
    ...(behaved && { behaved }),
    conclusion,
  };
}
