/** General operating advice (staging tests, debugging tools, common mistakes), filtered by the properties of the option. */
import type { Assessment } from '../decide/assessment';
import type { Option } from '../decide/option';
import type { Guarantee } from '../decide/types';
import type { LabelledText } from '../shared/labelled';
import {
  clockSkewAdvice,
  iptablesPartitionAdvice,
  remoteObserverAdvice,
  toxiproxyPartitionAdvice,
  traceCorrelationAdvice,
} from '../shared/tools';
import type { Quorum } from './types';

/** Returns instructions for creating a partition in staging. */
export function stagingTests({ connected }: Option, { service }: Guarantee, nodes: number | undefined): readonly string[] {
  const between = nodes === 1 ? 'Tests with several nodes apply before you add a second, or let deploys overlap.' : iptablesPartitionAdvice;
  return [...(connected === 'trusted' ? [between] : []), ...(service === undefined ? [] : [toxiproxyPartitionAdvice(service)])];
}

export function debuggingOf(
  { connected }: Option,
  { clocks, ignoresSkew, quorum, debugging }: Assessment,
  { majority = 0 }: Quorum,
  app: string,
): readonly LabelledText[] {
  const visible = '`Node.list([:this, :visible])`';
  const group = typeof quorum === 'string' ? '' : quorum.of;
  const tools: readonly (readonly [applies: boolean, label: string, text: string])[] = [
    [true, 'Look first', debugging],
    [true, 'Trace correlation', traceCorrelationAdvice],
    [
      connected === 'trusted',
      'Cluster size',
      `Report the length of ${visible} from every node every 10 seconds. \`:net_kernel.monitor_nodes(true, [:nodedown_reason])\` says why a link closed, and \`Node.ping/1\` tests one.`,
    ],
    [
      majority > 1 && connected !== undefined,
      'Quorum health',
      `For ${group}, alert when ${visible} contains fewer than ${majority} of the configured voters.`,
    ],
    [connected === 'trusted', 'Remote observer', remoteObserverAdvice(app)],
    [clocks !== undefined && !ignoresSkew, 'Clock skew', clockSkewAdvice],
  ];
  return tools.flatMap(([applies, label, text]) => (applies ? [{ label, text }] : []));
}

/** Mistakes in the code around an option, which `netsplit check` reports. */
export function commonMistakes(
  { decides, keeps }: Option,
  { sides, consistency, service }: Guarantee,
  { clocks }: Assessment,
  { voters }: Quorum,
): readonly string[] {
  const nodesVote = voters !== undefined && service === undefined;
  const nodesShareWrites = sides !== undefined && consistency !== 'none' && decides !== 'nobody' && keeps !== 'memory';
  const mistakes: readonly (readonly [applies: boolean, text: string])[] = [
    [nodesVote, 'Quorum calculation: a majority is `div(n, 2) + 1` of the configured voters, never of the visible nodes.'],
    [nodesVote, 'Split brain: a node that elects or promotes itself outside of this design must check for a quorum first.'],
    [clocks !== undefined, 'Clock drift: measure intervals with `System.monotonic_time/1`, and never compare its values between nodes.'],
    [nodesShareWrites, 'Lost update: a read followed by a write is two operations, and another node can write between them.'],
  ];
  return mistakes.flatMap(([applies, text]) => (applies ? [text] : []));
}
