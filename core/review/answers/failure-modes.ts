/** The "Failure modes" answer: the effects of node loss, partitions, packet loss and clock jumps. */

import { nodeDownSeconds } from '../../libraries/erlang';
import { isOneOf } from '../../text/one-of';
import { countWithNoun } from '../../text/words';
import type { ReviewedCluster, ReviewFacts, ReviewFinding } from '../facts';
import { type Answer, formatFindingCounts, headingsOf, type Point, placeOf, pointOf } from '../points';
import { coverageGapText } from '../scope';
import { scaleText, transportOf } from './clustering';

export function failureModesAnswer(facts: ReviewFacts, findings: readonly ReviewFinding[]): Answer {
  const { cluster, parts } = facts;
  const { size } = cluster;
  const voting = parts.filter((part) => part.consistency === 'majority');
  const hasQuorum =
    voting.length > 0 || parts.some(({ kind }) => isOneOf(kind, 'decision', 'own-consensus', 'guarded-election', 'horde-quorum'));
  const clocks = findings.filter(({ rule, isOnlyLogged }) => rule.startsWith('clock-wall-') && !isOnlyLogged);
  const split =
    size && size.nodes > 1 && `${size.split.join(' and ')} leaves ${size.decides ? 'a majority on one side' : 'no side with a majority'}`;
  const brief = [
    `A silent partition is detected after ${detectionDelayText(cluster)}${clocks.some(({ severity }) => severity === 'warning' || severity === 'error') ? '; clock jumps affect timing' : ''}.`,
    size && hasQuorum ? `A quorum of ${size.nodes} needs ${size.majority}.` : 'Until then, a call to the other side blocks or times out.',
  ];
  return {
    id: 'failure-modes',
    title: 'Failure modes',
    brief: { text: brief.join(' ') },
    summary: summaryOf(cluster, hasQuorum, coverageGapText(facts)),
    points: [
      ...(voting.length > 0
        ? [
            {
              text: `Commits need most of their own members: ${headingsOf(voting)}.`,
            },
          ]
        : []),
      ...(size && split ? [{ text: `Partition: a split into ${split}.`, at: [placeOf(size)] }] : []),
      packetLossPoint(cluster),
      ...(clocks.length > 0 ? [clockJumpPoint(clocks)] : []),
    ],
  };
}

function summaryOf({ size, scale }: ReviewedCluster, hasQuorum: boolean, gap: string): string {
  if (!size)
    return `${scale ? `${scaleText(scale)}: the size is not fixed` : 'No cluster size was found for production'}, so no quorum was computed.`;
  const nodes = scale?.where && scale.path === size.path && scale.line === size.line ? scaleText(scale) : countWithNoun(size.nodes, 'node');
  if (!hasQuorum) return `${nodes}. A majority would be ${size.majority}, but no component that needs one was found. ${gap}`.trim();
  return `${nodes}: if all vote, a majority is ${size.majority}, and ${size.tolerated} can fail.`;
}

const clockJumpPoint = (findings: readonly ReviewFinding[]): Point => ({
  text: `Clock jump: the rules report wall-clock uses (${formatFindingCounts(findings)}); effects not traced.`,
  at: findings.map(placeOf),
  items: findings.map(pointOf),
});

function detectionDelayText({ tickSeconds, setsTick }: ReviewedCluster): string {
  const [from, to] = tickSeconds === undefined ? [nodeDownSeconds.from, nodeDownSeconds.to] : [0.75 * tickSeconds, 1.25 * tickSeconds];
  return tickSeconds === undefined && setsTick
    ? 'about `net_ticktime`, which has no single value in the files'
    : `${Math.round(from)} to ${Math.round(to)} s${setsTick ? '' : ' with the default `net_ticktime`'}`;
}

function packetLossPoint(cluster: ReviewedCluster): Point {
  const { setsTick } = cluster;
  return {
    text: `Silent packet loss${transportOf(cluster) ? ' on Distributed Erlang' : ''}: the other side is considered down after ${detectionDelayText(cluster)}. Until then, calls to it block or time out.`,
    ...(setsTick && { at: [setsTick] }),
  };
}
