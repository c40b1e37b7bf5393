/** One cause gives one finding: problems with the same rule and place are grouped, and consequences are folded into their cause. */

import { isOneOf } from '../../../core/text/one-of';
import type { DetectedProblem } from './index';
import { crashCascadeMs } from './lifecycle';
import type { ProblemKind } from './problem';

export interface Cause {
  /** The problems that make up the cause. All have the same rule and place. */
  readonly sightings: readonly [DetectedProblem, ...DetectedProblem[]];
  readonly consequences: readonly DetectedProblem[];
}

/** Maps each problem kind to its rule. Order matters: a kind cannot be the cause of one listed before it. */
export const ruleByProblemKind: Readonly<Record<Exclude<ProblemKind, 'unknown'>, string>> = {
  'application-exits': 'drill-application-exits',
  'boot-fails': 'drill-boot-fails',
  'boot-hangs': 'drill-boot-fails',
  'stop-hangs': 'drill-stop-hangs',
  'no-mesh': 'drill-views-differ',
  deadlock: 'drill-deadlock',
  stuck: 'drill-deadlock',
  'mnesia-split': 'drill-mnesia-split',
  overlap: 'drill-invariant-broken',
  'always-false': 'drill-invariant-broken',
  'never-true': 'drill-invariant-broken',
  'assertion-fails': 'drill-assertion-fails',
  'no-holder': 'drill-process-lost',
  'no-leader': 'drill-process-lost',
  'runs-nowhere': 'drill-process-lost',
  'two-holders': 'drill-process-duplicated',
  twin: 'drill-process-duplicated',
  'runs-twice': 'drill-process-duplicated',
  'true-twice': 'drill-process-duplicated',
  'name-unknown': 'drill-views-differ',
  'views-differ': 'drill-views-differ',
  'not-linearizable': 'drill-not-linearizable',
  'key-differs': 'drill-state-differs',
  'key-lost': 'drill-write-lost',
  'key-stuck': 'drill-write-lost',
  'write-lost': 'drill-write-lost',
  'write-missing': 'drill-write-lost',
  'write-duplicated': 'drill-write-duplicated',
  'state-lost': 'drill-state-lost',
  'state-unreadable': 'drill-state-lost',
  'state-differs': 'drill-state-differs',
  'state-reset': 'drill-state-reset',
  'change-unheard': 'drill-versions-clash',
  'dead-node': 'drill-dead-node-listed',
  'no-longer-works': 'drill-calls-fail',
  'calls-keep-failing': 'drill-calls-fail',
  'calls-fail': 'drill-calls-fail',
  crash: 'drill-process-crashes',
};

const kindOrder = Object.keys(ruleByProblemKind);
const ruleIdOf = ({ problem: { kind } }: DetectedProblem) => (kind === 'unknown' ? '' : ruleByProblemKind[kind]);
const samePlace = ({ problem: one }: DetectedProblem, { problem: other }: DetectedProblem) =>
  one.place?.path === other.place?.path && one.place?.line === other.place?.line;

/** Groups by cause the problems detected in one scenario on one cluster. */
export function causesOf(sightings: readonly DetectedProblem[]): readonly Cause[] {
  const causes: { sightings: [DetectedProblem, ...DetectedProblem[]]; consequences: DetectedProblem[] }[] = [];
  const sorted = sightings
    .filter(({ problem }) => problem.kind !== 'unknown')
    .sort((one, other) => kindOrder.indexOf(one.problem.kind) - kindOrder.indexOf(other.problem.kind) || one.at - other.at);
  for (const sighting of sorted) {
    const same = causes.find(({ sightings: [first] }) => ruleIdOf(first) === ruleIdOf(sighting) && samePlace(first, sighting));
    const cause = same ?? causes.find(({ sightings }) => sightings.some((each) => isCauseOf(each, sighting)));
    if (same) same.sightings.push(sighting);
    else if (cause) cause.consequences.push(sighting);
    else causes.push({ sightings: [sighting], consequences: [] });
  }
  return causes;
}

const kindsThatBreakCalls: readonly ProblemKind[] = [
  ...(['application-exits', 'boot-fails', 'boot-hangs', 'stop-hangs', 'no-mesh', 'deadlock', 'stuck', 'mnesia-split'] as const),
  ...(['no-holder', 'no-leader', 'runs-nowhere', 'name-unknown', 'state-unreadable'] as const),
];

function isCauseOf(cause: DetectedProblem, effect: DetectedProblem): boolean {
  const { kind, module, subject, nodes } = cause.problem;
  const { problem } = effect;
  const sameProcess = (module !== undefined && module === problem.module) || (problem.place !== undefined && samePlace(cause, effect));
  // Whether the effect is a state problem that this cause could explain. A state reset needs a cause in the same process. The other state
  // problems come from the drill's `observe` expression, which may read any process.
  const isState = problem.kind === 'state-reset' ? sameProcess : problem.kind.startsWith('state-') || problem.kind === 'dead-node';
  // Never treat lost or duplicated writes, violated safety invariants or failed assertions as consequences: the user asked for these
  // checks.
  if (isOneOf(problem.kind, 'write-lost', 'write-duplicated', 'overlap', 'always-false', 'assertion-fails')) return false;
  if (problem.kind === 'not-linearizable') return false;
  if (isOneOf(problem.kind, 'key-differs', 'key-lost', 'key-stuck')) return kind === 'not-linearizable';
  if (problem.kind === 'no-longer-works') return kind === problem.kind || kindsThatBreakCalls.includes(kind);
  if (problem.kind.startsWith('calls-')) return kindsThatBreakCalls.includes(kind);
  if (problem.kind === 'true-twice' && isOneOf(kind, 'mnesia-split', 'overlap', 'two-holders', 'twin', 'runs-twice', 'true-twice'))
    return true;
  switch (kind) {
    case 'application-exits':
    case 'boot-fails':
    case 'boot-hangs': {
      if (sameProcess || (effect.at >= cause.at && (effect.lasting || problem.kind === 'crash'))) return true;
      return problem.kind === 'crash' && nodes.includes(problem.nodes[0] ?? '') && cause.at - effect.at <= crashCascadeMs;
    }
    case 'no-mesh':
      return effect.lasting;
    case 'deadlock':
    case 'stuck':
      return effect.lasting || sameProcess;
    case 'mnesia-split':
      return isState || problem.kind === 'write-missing';
    case 'overlap':
      return subject === problem.subject && (problem.kind === 'two-holders' || problem.kind === 'twin');
    case 'no-holder':
    case 'no-leader':
      if (problem.kind === 'crash')
        return sameProcess || (problem.details.some((line) => /noproc|no process/.test(line)) && effect.at <= cause.at);
      return isState || problem.kind === 'runs-nowhere' || (sameProcess && effect.lasting);
    case 'two-holders':
    case 'twin':
      return isState || problem.kind === 'runs-twice' || sameProcess;
    case 'runs-nowhere':
    case 'runs-twice':
      return isState || problem.kind === kind || sameProcess;
    case 'name-unknown':
      // Compare the text before the first comma: the registry or scope for Horde and syn, otherwise the name or its first element.
      return isState || (problem.kind === kind && subject.split(',')[0] === problem.subject.split(',')[0]);
    case 'views-differ':
      return isState;
    case 'change-unheard':
      return subject === problem.subject;
    case 'never-true':
      return problem.kind === 'dead-node';
    case 'write-lost':
    case 'write-missing':
      return isState;
    default:
      return false;
  }
}
