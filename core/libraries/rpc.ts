/** Remote calls of OTP. */
import { downAfter } from './erlang';
import { type Hover, qualifiedFunctionNames } from './hover';
import type { LibraryFunctionTable } from './library';
import type { PartKind } from './part';

export const functions: LibraryFunctionTable = [
  [':rpc', 'runs on other nodes', 'call block_call', { node: 0, runs: 1, waits: true, endless: [4], badrpc: true, remotePids: true }],
  [':rpc', 'runs on other nodes', 'cast async_call', { node: 0, runs: 1 }],
  [':rpc', 'runs on other nodes', 'multicall', { runs: 1, waits: true, endless: [3, 4], optionalNodes: true, failures: 'pair' }],
  [':rpc', 'runs on other nodes', 'eval_everywhere abcast sbcast'],
  [':rpc', 'needs a cluster', 'yield', { waits: true, badrpc: true, remotePids: true }],
  [':rpc', 'needs a cluster', 'nb_yield pinfo pmap parallel_eval server_call multi_server_call'],
  [':erpc', 'runs on other nodes', 'call', { node: 0, runs: 1, waits: true, endless: [2, 4], timeoutInOptions: [3, 5], remotePids: true }],
  [':erpc', 'runs on other nodes', 'cast send_request', { node: 0, runs: 1 }],
  [':erpc', 'runs on other nodes', 'multicall', { runs: 1, waits: true, endless: [2, 4], timeoutInOptions: [3, 5], failures: 'list' }],
  [':erpc', 'runs on other nodes', 'multicast', { runs: 1 }],
  [':erpc', 'needs a cluster', 'receive_response', { waits: true, remotePids: true }],
  ['Node', 'runs on other nodes', 'spawn spawn_link spawn_monitor', { node: 0, runs: 1, remotePids: true }],
  ['GenServer', 'runs on other nodes', 'multi_call', { value: 1, waits: true, failures: 'pair', endless: [2, 3], callback: 'handle_call' }],
  ['GenServer', 'runs on other nodes', 'abcast', { value: 1, callback: 'handle_cast' }],
  [':gen_server', 'runs on other nodes', 'multi_call', { value: 1, waits: true, failures: 'pair', endless: [2, 3] }],
  [':gen_server', 'runs on other nodes', 'abcast', { value: 1 }],
];

const unknownOutcome = 'Nothing is retried, and the caller cannot know whether the call was executed. Retry only idempotent calls.';
const lostMessageTexts = {
  split: `Messages to the other side are silently lost, unless the network is back before the node is considered down (${downAfter}).`,
  heal: 'Lost messages are not resent. If the message must arrive, request a reply.',
};

/** The hover for a synchronous call to a process on another node. */
export const remoteCall: Hover = {
  functions: ['GenServer.call', 'GenServer.stop', ':gen_server.call', ':gen_statem.call'],
  split: `The caller waits for its timeout (5 s by default) or until the node is considered down (${downAfter}), and then exits.`,
  heal: unknownOutcome,
  rules: ['remote-call-exit-unhandled', 'rpc-infinite-timeout'],
};

/** The hover for an asynchronous message to a process on another node. */
export const remoteSend: Hover = {
  functions: [
    'GenServer.cast',
    ':gen_server.cast',
    ':gen_statem.cast',
    'Kernel.send',
    ':erlang.send',
    'Process.send',
    'Process.send_after',
  ],
  ...lostMessageTexts,
  rules: [],
  reference: 'https://www.erlang.org/doc/system/distributed.html',
};

export const hovers: readonly Hover[] = [
  {
    functions: qualifiedFunctionNames(':rpc', 'call block_call pinfo'),
    split: `A call to the other side waits for its timeout, or without one until the node is considered down (${downAfter}). Then it returns \`{:badrpc, reason}\`.`,
    heal: unknownOutcome,
    rules: ['rpc-infinite-timeout', 'rpc-badrpc-unhandled'],
  },
  {
    functions: qualifiedFunctionNames(':erpc', 'call receive_response wait_response'),
    split: `A call to the other side waits for its timeout, or without one until the node is considered down (${downAfter}). Then it raises \`{:erpc, :timeout}\` or \`{:erpc, :noconnection}\`.`,
    heal: unknownOutcome,
    rules: ['rpc-infinite-timeout'],
  },
  {
    functions: [':rpc.multicall', 'GenServer.multi_call', ':gen_server.multi_call'],
    split: `Nodes on the other side are listed in the second element, after the timeout, or without one once they are considered down (${downAfter}).`,
    heal: unknownOutcome,
    rules: ['multicall-failures-ignored', 'rpc-infinite-timeout'],
  },
  {
    functions: [':erpc.multicall'],
    split: `Each node on the other side returns \`{:error, {:erpc, reason}}\`, after the timeout, or without one once it is considered down (${downAfter}).`,
    heal: unknownOutcome,
    rules: ['multicall-failures-ignored', 'rpc-infinite-timeout'],
  },
  {
    functions: [
      ...qualifiedFunctionNames(':rpc', 'cast abcast eval_everywhere'),
      ...qualifiedFunctionNames(':erpc', 'cast multicast'),
      'GenServer.abcast',
      ':gen_server.abcast',
    ],
    ...lostMessageTexts,
    rules: ['node-spawn-unmonitored'],
  },
  {
    functions: qualifiedFunctionNames('Node', 'spawn spawn_link'),
    split: 'Always returns a pid, but starts nothing on an unreachable node.',
    heal: 'Nothing is started later. `Node.spawn_monitor` reports it with `{:DOWN, ref, :process, pid, :noconnection}`.',
    rules: ['node-spawn-unmonitored'],
  },
  {
    functions: ['Node.spawn_monitor'],
    split: `Always returns a pid. \`{:DOWN, ref, :process, pid, :noconnection}\` follows immediately or when the node is considered down (${downAfter}).`,
    heal: 'Nothing is restarted. A process that was running may have continued on the other side.',
    rules: ['node-spawn-unmonitored'],
  },
];

export const parts: readonly PartKind[] = [
  {
    id: 'remote-call',
    heading: 'Remote calls and messages',
    purpose: 'messages',
    partition: {
      majority: 'Calls to the other side fail: at once when the node is considered down, otherwise when they time out.',
      minority: 'The same.',
      heal: 'Calls work again once the nodes are connected. A call that failed may still have been executed, and messages are lost.',
    },
    glance: ['Calls to the other side fail', 'Calls to the other side fail', 'Failed calls may have run'],
    needs: [],
    rules: /^(?:rpc|erpc|remote|multicall|node-spawn)-/,
    found: [{ toOtherNode: true }],
  },
];
