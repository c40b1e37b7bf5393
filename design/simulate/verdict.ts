/** Runs a scenario, and judges whether its guarantee held. */
import { type Check, finalReplicas } from './checks';
import { listOf } from './describe';
import { checkScenarioFileRun } from './file/check';
import { fileKind } from './file/protocols';
import { type Workload, workloadsByKind } from './kinds';
import { describeCuts, frameAt } from './links';
import { modelForScenario } from './scenario-for';
import { endAfter, type Frame, type Scenario, type Trace } from './types';

export function simulate(scenario: Scenario): Trace {
  return modelForScenario(scenario).run({ ...scenario, until: scenario.until ?? endAfter(scenario.steps) });
}

/** Whether the guarantee held. `open` means undecided, for example because the network is still cut at the end. */
export interface Verdict {
  readonly state: 'kept' | 'broken' | 'open';
  readonly guarantee: string;
  /** Set if two nodes held the role at once, and the guarantee allows that. */
  readonly twoOwners?: true;
  /** One sentence: what went wrong, the guarantee if it held, or why that is not known yet. */
  readonly summary: string;
  /** The evidence from the run. */
  readonly text: string;
  /** Who was served while the network was cut, and who was not. */
  readonly service: string;
}

export function judge(scenario: Scenario, trace: Trace): Verdict {
  const service = describeAvailabilityDuringCut(trace);
  const kind: Omit<Workload, 'ask'> =
    scenario.kind === fileKind ? scenarioFileWorkload(scenario) : (workloadsByKind[scenario.kind] as Workload);
  const { failure, facts, copiesDiffer } = kind.check(trace);
  const unsettled = whyUnsettled(trace.frames.at(-1) as Frame);
  // These models allow one holder on each side of a partition by design.
  const eachSide = kind.role === true && modelForScenario(scenario).eachSide;
  const guarantee = eachSide ? 'Each side of a partition may have an owner; after the heal, one remains.' : kind.guarantee;
  const verdict = (state: Verdict['state'], summary: string, text: string): Verdict => ({ state, guarantee, summary, text, service });

  if (eachSide && failure !== undefined) {
    const text = `${failure} ${facts}`;
    if (trace.clashes.every(({ to }) => to < trace.until)) return { ...verdict('kept', guarantee, text), twoOwners: true };
    if (unsettled) return verdict('open', unsettled, text);
  }
  if (kind.eventual && finalReplicas(trace).length === 0)
    return verdict('open', 'No node with a copy of the data is running.', 'Restart one to see what it kept.');
  if ((kind.eventual || copiesDiffer) && unsettled) return verdict('open', unsettled, facts);
  return failure === undefined ? verdict('kept', guarantee, facts) : verdict('broken', failure, facts);
}

function scenarioFileWorkload(scenario: Scenario): Omit<Workload, 'ask'> {
  const check: Check = (trace) => checkScenarioFileRun(scenario, trace);
  return { guarantee: 'No confirmed write is lost, no read is stale, and no two nodes lead at once.', check };
}

/** Why the copies cannot be expected to agree at the end. */
function whyUnsettled(last: Frame): string | undefined {
  if (last.cut.length > 0) return `The network is still cut at the end (${describeCuts(last)}).`;
  const frozen = last.nodes.find((node) => node.frozen);
  return frozen && `${frozen.name} is still frozen at the end.`;
}

function describeAvailabilityDuringCut({ frames, operations }: Trace): string {
  const during = operations.filter(({ request }) => frameAt(frames, request.at).cut.length > 0);
  const served = new Set(during.filter(({ outcome }) => outcome !== 'failed').map(({ request }) => request.node));
  const failed = new Set(during.filter(({ outcome }) => outcome === 'failed').map(({ request }) => request.node));
  if (served.size === 0) return failed.size === 0 ? '' : 'While the network was cut, nobody was served.';
  const some = [...failed].some((node) => served.has(node)) ? 'some' : 'those';
  const failures = failed.size === 0 ? '' : `, ${some} of ${listOf([...failed].sort())} were not`;
  return `While the network was cut, clients of ${listOf([...served].sort())} were served${failures}.`;
}
