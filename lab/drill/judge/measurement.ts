/** Sums up a drill with `put` and `get`: the answer, what each side of a cut did, and whether that was CP or AP. */
import type { MeasuredSide, Measurement } from '../../../core/picture/types';
import { countWithNoun } from '../../../core/text/words';
import type { DrillHistory } from '../../history/drill';
import { disagreementIn } from '../../oracles/drill/consistency/agreement';
import { storeCallsOf } from '../../oracles/drill/consistency/calls';
import { violationsIn } from '../../oracles/drill/consistency/linearizable';
import { type MeasuredCut, measureCuts } from '../../oracles/drill/consistency/sides';
import type { DrillFailure, DrillStatus } from '../result';

type Table = readonly MeasuredSide[];

const countCells = (table: Table, text: string): number =>
  table.flatMap(({ reads, writes }) => [reads, writes]).filter((cell) => cell === text).length;
const isRefusing = (table: Table): boolean =>
  table.every(({ role, reads, writes }) => role === 'majority' || (reads === 'fail' && writes === 'fail'));
const gapsIn = (table: Table): number => countCells(table, 'too few calls');
const asStale = ({ role, nodes, writes }: MeasuredSide): MeasuredSide => ({ role, nodes, reads: 'stale', writes });
const fullTablesOf = (cuts: readonly MeasuredCut[]): readonly Table[] => cuts.filter(({ isBrief }) => !isBrief).map(({ sides }) => sides);

/** Takes availability from the first cut that had enough calls, and stale reads from any. A remark names the nodes of another cut. */
function tableOf(cuts: readonly MeasuredCut[]): { readonly sides: Table; readonly remarks: readonly string[] } {
  const [first = []] = [...fullTablesOf(cuts)].sort((a, b) => gapsIn(a) - gapsIn(b));
  const staleSideOf = (table: Table, role: MeasuredSide['role']) => table.find((side) => side.role === role && side.reads === 'stale');
  const all = cuts.flatMap(({ sides }) => sides);
  const roles = [...new Set(first.map(({ role }) => role))];
  const elsewhere = roles.filter((role) => !staleSideOf(first, role)).flatMap((role) => staleSideOf(all, role) ?? []);
  return {
    sides: first.map((side) => (staleSideOf(elsewhere, side.role) ? asStale(side) : side)),
    remarks: elsewhere.map(({ role, nodes }) => `The reads of the ${role} (${nodes.join(', ')}) were stale in another cut.`),
  };
}

function labelOf(cuts: readonly MeasuredCut[], violations: number, agreed: boolean | undefined): Measurement['behaved'] {
  const complete = fullTablesOf(cuts).filter((table) => gapsIn(table) === 0);
  if (complete.length === 0 || !agreed) return undefined;
  const hasMinorityWritten = cuts.some(({ sides }) => sides.some(({ role, writes }) => role === 'minority' && writes === 'accepted'));
  // Sides that are really apart cannot all serve without a violation, so a run without one is never AP.
  if (violations === 0) return complete.every(isRefusing) && !hasMinorityWritten ? 'CP' : undefined;
  return complete.every((table) => countCells(table, 'fail') === 0) ? 'AP' : undefined;
}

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

  const cuts = history.clusters.flatMap(measureCuts);
  const { sides, remarks } = tableOf(cuts);
  const isBypassed = cuts.some((cut) => cut.isBypassed);
  const behaved = isBypassed ? undefined : labelOf(cuts, violations, agreed);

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
  const conclusion = [
    ...remarks,
    `The nodes ${agreement} afterwards.`,
    ...(isBypassed ? ["The cut did not reach the store: each side read the other's new writes."] : []),
    ...(behaved ? [`The store behaved as ${behaved}.`] : []),
  ].join(' ');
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
