import type { Assessment, NamedUse, Use } from '../assessment';
import { withPeers } from '../in-cluster';
import type { Option } from '../option';
import type { Guarantee } from '../types';

export const sharePerNode: Option = {
  name: 'A share of the limit per node',
  sentence: (it) => `Let each node count ${it} separately, and enforce its share of the limit.`,
  decides: 'nobody',
  keeps: 'memory',
  late: ['seconds', 'A client that reaches several nodes gets more than one share.'],
  partition: { majority: 'Not affected: each node counts locally.', minority: 'Not affected.', heal: 'Nothing to do.' },
  steps: [
    'Count in ETS, by client and window, as Hammer does.',
    'Divide the limit by the number of nodes, and round up.',
    'Return 429 with `retry-after`, and allow slightly more than you promise.',
  ],
  watch: [
    'A client whose requests all reach one node gets only that node’s share: balance by request, not by connection.',
    'A deploy resets all counts: a limit that protects money belongs in Redis or the database.',
  ],
  references: ['https://hexdocs.pm/hammer'],
  guarantee,
  assessment,
};

function guarantee({ kind, answers }: Use): Guarantee {
  return {
    cap: 'neither',
    consistency: 'none',
    scope:
      answers.nodes === 1
        ? 'Nothing is replicated: the only node enforces the whole limit.'
        : 'Nothing is shared between nodes. Each enforces its own share, and the overall limit is the sum of the shares.',
    partitionCost: 'None between nodes, because they never communicate. A client gets only the shares of the nodes that it can reach.',
    latency:
      kind === 'concurrency' ? 'Taking a slot is a local `Registry` operation per slot tried.' : 'Each check is one local ETS update.',
  };
}

function assessment({ kind, module, answers }: NamedUse): Assessment {
  const isSlots = kind === 'concurrency';
  const call = isSlots ? 'take/2' : 'check/1';
  const rejection = isSlots ? '`{:error, :full}`' : '`{:error, {:retry_after, seconds}}`';
  return {
    pros: [
      'It needs no cluster or service, so the limiter keeps working when they fail.',
      isSlots
        ? 'A slot is freed when its process exits, with no lease to renew or expire.'
        : 'A flood of requests causes no traffic between nodes or to a store.',
    ],
    cons: [
      ...withPeers(answers, 'With uneven balancing, a client is rejected on one node while others have room.'),
      'The share is fixed: each added node raises the overall limit, also while old and new nodes overlap in a deploy.',
      isSlots
        ? 'A process that hangs keeps its slot, and callers are rejected instead of queued.'
        : 'Windows are fixed: a client can use two shares back to back around the end of one.',
    ],
    reads: 'Only this node’s usage is known: no node sees a client’s total across nodes.',
    writes: isSlots
      ? `\`${module}.take/2\` registers the caller under a free slot.`
      : `\`${module}.check/1\` increments the client’s count for the current window.`,
    quorum: 'None: each node decides alone.',
    failures: [
      {
        when: 'A node restarts',
        result: isSlots
          ? 'Its work and its slots end together, so no slot leaks.'
          : 'Its counts reset, and clients get a fresh share there.',
      },
      ...withPeers(answers, { when: 'A node stays down', result: 'The overall limit drops by its share.' }),
    ],
    splitBrain: 'Not applicable: no count is shared.',
    detection: 'Not needed for the limit. What changes it is the number of nodes behind the load balancer.',
    ...(!isSlots && {
      ignoresSkew: true,
      clocks: 'Windows use each node’s monotonic clock, so clock adjustments do not affect them. They are not aligned across nodes.',
    }),
    migration: [`Call \`${call}\` and only log its rejections at first, to see whether real traffic fits the share.`],
    testing: [
      isSlots
        ? `Take all of a client’s slots on one node: the next call returns ${rejection}. Kill one holder, and a slot is free again.`
        : `Send one request more than the share to one node within a window: the last returns ${rejection}.`,
      ...withPeers(
        answers,
        'Cut the nodes off from each other, and load them through the real balancer: the same amount is admitted as before.',
      ),
      ...(answers.nodes === 1
        ? [
            'Run the old and new instance side by side, as in a deploy: each admits the whole limit. Check that the backend tolerates double.',
          ]
        : []),
    ],
    monitoring: [
      {
        signal: `Rejections per node: the rate of ${rejection}`,
        alert:
          answers.nodes === 1
            ? 'Above 5% of calls for five minutes.'
            : 'One node rejects twice as much as the others: the balancing is uneven.',
      },
      { signal: 'Serving nodes multiplied by the share', alert: 'More than 25% from the intended limit, outside a deploy.' },
    ],
    rollback: [
      isSlots
        ? 'Switch back to the previous limiter. It does not know about work that is already running, so the limit can be exceeded until that ends.'
        : 'Switch back to the previous limiter. Counts are not carried over, so clients get a fresh limit once.',
    ],
  };
}
