/** Symptom: messages vanish. */

import { iptablesPartition, traceCorrelation } from '../../shared/tools';
import { nodedownLogs, onEachNode } from '../checks';
import type { Symptom } from '../symptom';

export const messagesVanish: Symptom = {
  id: 'messages-vanish',
  title: 'Messages vanish',
  looksLike: 'A broadcast or cast returns `:ok`, but some subscribers never receive it.',
  hypotheses: [
    {
      id: 'pubsub-pool-sizes-differ',
      cause: 'Phoenix.PubSub runs with a different pool_size on some nodes',
      why: 'The sender chooses a shard by its own pool size. A node with fewer shards does not listen to some of them.',
      rules: ['pubsub-pool-size-varies'],
      look: onEachNode('System, :schedulers_online, []'),
      shows: 'Different numbers, and a pool_size that depends on them.',
      fix: 'Use the same fixed number on every node. Change it in two deploys with `broadcast_pool_size`.',
    },
    {
      id: 'receiver-disconnected',
      cause: 'The receiver was disconnected',
      why: 'Broadcasts and casts only reach connected nodes. Nothing is stored for the others, and `:ok` does not mean that a message was delivered.',
      rules: ['pg-misuse', 'nodedown-not-handled'],
      look: onEachNode('Node, :list, []'),
      shows: 'Rows of different lengths, which means that nodes see different clusters.',
      fix: 'Store the message first, then broadcast it, and let readers load what they missed.',
    },
    {
      id: 'message-clause-mismatch',
      cause: 'A clause of the wrong shape ignores them',
      why: '`:net_kernel.monitor_nodes/2` with options sends 3-tuples, and :ra sends `{:ra_event, …}`. A catch-all clause ignores messages that no other clause matches.',
      rules: ['monitor-nodes-message-shape', 'ra-pipeline-correlation-atom', 'ra-result-shape'],
      look: ':dbg.tracer()\n:dbg.p(Process.whereis(MyApp.Listener), [:r])',
      shows: 'Messages that only the last clause matches. Stop with `:dbg.stop()`.',
      fix: 'Match the shape that the subscription sends.',
    },
  ],
  steps: {
    reproduce:
      'Subscribe on every node and broadcast numbered messages on many topics. Note whether the gaps follow a node, a topic or a period of time.',
    logs: `Look for subscribers that restarted, and log what catch-all \`handle_info/2\` clauses receive. ${nodedownLogs}`,
    trace: `Log one message where it is sent and where it is handled. ${traceCorrelation}`,
    partition: `Broadcast during a partition that lasts until \`:nodedown\`, then heal it. ${iptablesPartition}`,
  },
  verify: 'Every connected subscriber receives every number. A subscriber that was disconnected loads the ones that it missed.',
  prevent: 'Number the messages of each topic, and count the gaps that subscribers see.',
};
