/** Symptom: the cluster drops healthy nodes. */

import { remoteObserver } from '../../shared/tools';
import { countVisibleNodes, nodedownLogs } from '../checks';
import { lostConnectionLines } from '../log/known/lost-connection';
import type { Symptom } from '../symptom';

export const clusterDropsNodes: Symptom = {
  id: 'cluster-drops-nodes',
  title: 'The cluster drops healthy nodes',
  looksLike: 'Many nodedown events at once although the hosts are healthy, followed by a slow recovery.',
  hypotheses: [
    {
      id: 'discovery-answer-partial',
      cause: 'Node discovery returned an empty or truncated answer',
      why: 'Polling strategies disconnect nodes that are missing from the last answer. One failed DNS or API request disconnects all nodes.',
      rules: ['libcluster-pruning-discovery', 'libcluster-missing-or-unknown-key'],
      look: ':inet_res.lookup(~c"my-app-headless.default.svc.cluster.local", :in, :a)',
      shows: 'Fewer addresses than pods. UDP answers can be truncated.',
      fix: 'Do not disconnect nodes only because they are missing from one answer.',
    },
    {
      id: 'links-overloaded',
      cause: 'The mesh is too large or its links are busy',
      why: 'Heartbeats wait behind large messages. A node that sends none for 60 s is considered down.',
      rules: ['full-mesh-too-large', 'rpc-in-loop'],
      look: ':erlang.system_monitor(self(), [:busy_dist_port])\nflush()',
      shows: '`{:monitor, pid, :busy_dist_port, port}`, which names the process that sends too much.',
      fix: 'Send bulk data over another channel, or split the cluster. Change `net_ticktime` on all nodes together.',
    },
    {
      id: 'peer-frozen',
      cause: 'The peer was frozen and sent no ticks',
      why: 'A node that sends nothing for `net_ticktime`, 60 s by default, is disconnected. A paused VM or container, CPU throttling, swapping or a blocked scheduler stops its heartbeats.',
      rules: [],
      look: 'ps -C beam.smp -o pid,stat,pcpu,rss,etime',
      shell: true,
      onPeer: true,
      shows: 'The state `T` or `D`, or no CPU or memory to spare. If it has recovered, its log has a gap.',
      fix: 'Resume or restart the peer, and remove what stalled it: a CPU limit, too little memory, or a long-running NIF.',
    },
    {
      id: 'link-drops-packets',
      cause: 'The network between two nodes drops packets',
      why: 'A poor link, a partition or a firewall that forgets connections loses the ticks, and the connection times out after `net_ticktime`. In a wide or large mesh, it is usually the same nodes each time.',
      rules: ['full-mesh-too-large'],
      look: 'ping -c 100 HOST',
      shell: true,
      shows: 'Packet loss or long delays, while the peer itself keeps running.',
      fix: 'Find where the packets are lost, and keep a mesh within one region. A higher `net_ticktime` on all nodes tolerates longer gaps, and detects failures later.',
    },
    {
      id: 'tick-times-differ',
      cause: 'The nodes have different tick times',
      why: 'A node sends a tick after a quarter of its own `net_ticktime`. A peer with a much shorter one times out first when the connection is idle.',
      rules: [],
      look: ':net_kernel.get_net_ticktime()',
      shows: 'Different values on the two nodes.',
      fix: 'Set the same `-kernel net_ticktime` on all nodes.',
    },
    {
      id: 'connection-lost',
      cause: 'The connection between two nodes was lost',
      why: 'One connection closed, as after `Node.disconnect/1` or a TCP reset. To prevent overlapping partitions, `:global` then disconnected both ends from all other nodes, which were not at fault. Even if the links return at once, Mnesia stays partitioned.',
      rules: ['node-disconnect-overlap'],
      look: ':erpc.call(:"PEER", :net_kernel, :node_info, [:"OTHER_PEER"], 5_000)',
      shows: '`state: :up` with `in` and `out` counted only since the incident if the link is back, and an error if it is still down.',
      fix: 'Look for `Node.disconnect/1` on these two nodes, and for a proxy, NAT or firewall that resets connections between them. Leave `prevent_overlapping_partitions` on.',
    },
    {
      id: 'deliberate-disconnect',
      cause: 'Code disconnects a node on purpose',
      why: 'After `Node.disconnect/1`, in a test or in discovery, `:global` sees an incomplete mesh and disconnects more nodes.',
      rules: ['node-disconnect-overlap'],
      look: ':net_kernel.monitor_nodes(true, [:nodedown_reason])',
      shows: 'After the next incident, `flush()` shows `nodedown_reason: :disconnect` first on the node that did it.',
      fix: 'Remove the call. In tests that cut links on purpose, start the nodes with `-kernel prevent_overlapping_partitions false`.',
    },
  ],
  lines: lostConnectionLines,
  steps: {
    reproduce:
      'Compare the times of the disconnects with deploys, DNS or Kubernetes API errors, and large transfers between nodes. Repeat the one that matches in staging.',
    logs: `${nodedownLogs} Search for libcluster’s \`disconnected from\` and for \`overlapping partitions\`: both mean that a node closed the connection on purpose.`,
    quorum: countVisibleNodes,
    timing:
      'Compare `:net_kernel.get_net_ticktime()` on all nodes. A node with a much shorter tick time disconnects idle peers that have a longer one.',
    observe: `Watch the Load Charts tab for saturated schedulers and peaks of I/O. ${remoteObserver('my_app')}`,
  },
  verify: 'No node disconnects when you repeat the trigger, such as an empty discovery answer or the largest transfer.',
  prevent: 'Count `:nodedown` events by reason (snippet `quorum-node-monitor` subscribes to them), and alert on `:busy_dist_port`.',
};
