import type { Assessment, NamedUse, Use } from '../assessment';
import type { KindId } from '../ids';
import { bothSidesWrite, connectedNodes, mailboxOf, nodedownDelay, onOneNode, withPeers } from '../in-cluster';
import type { Option } from '../option';
import type { Guarantee } from '../types';

export const countersPerNode: Option = {
  name: 'A counter on each node, summed',
  sentence: (it) => `Let each node count ${it} separately, and sum the nodes’ counts on read.`,
  decides: 'nobody',
  connected: 'trusted',
  late: ['seconds', 'The sum lags by a second or more.'],
  keeps: 'memory',
  partition: {
    majority: 'Every node keeps counting. The sum omits unreachable nodes.',
    minority: 'The same.',
    heal: 'The sum is complete again.',
  },
  steps: [
    'Count in `:counters` or with `:ets.update_counter/4`, one count per key.',
    'Send changed counts to the other nodes every second.',
    'Drop the counts of a node that leaves. Totals that must last, such as likes, belong in a store.',
  ],
  watch: [
    'A node that restarts counts from zero.',
    'To store the sum, add deltas, never write a total: two nodes would overwrite each other.',
  ],
  references: ['https://www.erlang.org/doc/apps/erts/counters.html', 'https://hexdocs.pm/telemetry_metrics'],
  guarantee,
  assessment: (use) => (use.kind === 'rate-limit' ? asLimiter(use) : asCounter(use)),
};

function guarantee({ kind, answers }: Use): Guarantee {
  if (answers.nodes === 1) return onOneNode('Counting and reading are local ETS operations.');
  const isLimiter = kind === 'rate-limit';
  return {
    cap: 'AP',
    consistency: 'eventual',
    scope: isLimiter
      ? 'Each node checks a sum that is about a second old, so the limit is approximate.'
      : 'Totals converge on the sum over the connected nodes. A node’s counts disappear with it.',
    partitionCost: isLimiter
      ? 'Each side enforces the limit alone, so a client that reaches both gets up to twice as much.'
      : 'Both sides keep counting, and each total omits the other side until the partition heals.',
    latency: 'Counting and reading are local ETS operations. Other nodes see a change about a second later.',
    sides: bothSidesWrite,
  };
}

const quorum = 'None: each node writes only its own count.';

const drawbacks: Partial<Record<KindId, string>> = {
  presence: 'It counts connections, not people: it cannot say who is online, and your code must decrement when a process exits.',
  measurements: 'It keeps only running sums: there are no rows, history or percentiles.',
};

function asCounter({ kind, module, answers }: NamedUse): Assessment {
  return {
    pros: [
      'An increment is one atomic ETS update, with no lock, round trip or hot database row.',
      'As in a G-Counter, each node has its own slot and the total is their sum, so concurrent increments never overwrite each other.',
      'Nodes send absolute counts, so a lost or repeated message does no lasting harm.',
    ],
    cons: [
      'Unlike a G-Counter or PN-Counter, it forgets a node that leaves, so every deploy resets the totals.',
      drawbacks[kind] ?? 'It cannot enforce a bound or count each user only once.',
      'Every node holds a count for every key and node, and keys never expire.',
    ],
    reads: `\`${module}.total/1\` sums the counts that this node has received.`,
    writes: `\`${module}.add/2\` changes this node’s count, up or down. Changes are broadcast every second, and all counts every minute.`,
    quorum,
    failures: [
      {
        when: 'A node stops',
        result: 'Its counts leave the total. That is right for open connections, and data loss for cumulative counts.',
      },
    ],
    splitBrain: 'No count has two writers, so there is nothing to resolve: on reconnect, each node resends its counts.',
    detection: `Totals drop when a node is declared down. ${nodedownDelay}`,
    migration: [
      kind === 'presence'
        ? 'Count connections as they open. The total is complete once every node has restarted with the new code.'
        : 'Keep existing totals in their store and add them on read: a total imported into one node is lost with that node.',
    ],
    testing: [
      'Add 1,000 on each of three nodes concurrently: within a few seconds, every node reports 3,000.',
      'Cut one node off and keep counting: each side reports only its own nodes. After healing, all report the full sum.',
    ],
    monitoring: [
      { signal: `Table size: \`:ets.info(${module}, :size)\``, alert: 'Grows for a day without levelling off: the keys are unbounded.' },
      mailboxOf(`\`${module}\``),
      ...withPeers(answers, connectedNodes),
    ],
    rollback: [
      'If the totals matter, save `total/1` for each key from one node before you deploy. The counts are lost as the nodes restart.',
    ],
  };
}

function asLimiter({ module, answers }: NamedUse): Assessment {
  return {
    pros: [
      'A check is local, so the limiter adds no round trip and depends on no service.',
      'Each window is a G-Counter with a slot per node, so the limit holds however unevenly requests are balanced, apart from the sync delay.',
    ],
    cons: [
      answers.nodes === 1
        ? 'The counts are in memory, so a deploy resets them.'
        : 'Within one sync interval, every node can admit a client’s whole remaining limit.',
      'Windows are fixed: a client can use two limits back to back around the end of a minute.',
      'Every node stores the counts of every active client.',
    ],
    reads: `\`${module}.check/1\` compares the sum of the client’s counts with the limit.`,
    writes:
      'The same call increments this node’s count, also for a rejected request. Changed counts are sent to the other nodes every second.',
    quorum,
    failures: [{ when: 'A node restarts', result: 'It starts with no counts, so it can admit too much until the next window.' }],
    splitBrain: 'No count has two writers. After healing, a count is sent again when it next changes, and the next window starts clean.',
    detection: `The limiter does not notice: watch node connections. ${nodedownDelay}`,
    clocks: 'Windows come from each node’s wall clock. Skewed nodes count into different windows and admit more, so run NTP.',
    migration: ['Run it beside the old limiter and only log its rejections. Enforce them once the two agree.'],
    testing: [
      'Spread twice the limit evenly over one window and all nodes: about the limit passes, plus at most a second or two of traffic.',
      'Cut one node off and send to both sides: each admits up to the limit. Check that the backend tolerates double.',
    ],
    monitoring: [
      { signal: 'Rejections: the rate of `{:error, {:retry_after, _}}`', alert: 'Above 5% of requests for five minutes.' },
      { signal: `Table size: \`:ets.info(${module}, :size)\``, alert: 'Ten times the usual size: someone is rotating client keys.' },
      ...withPeers(answers, connectedNodes),
    ],
    rollback: ['Switch back to the previous limiter. Counts are not carried over, so clients get a fresh limit once.'],
  };
}
