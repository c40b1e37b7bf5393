/** Remote calls of OTP. */
import type { Functions } from './library';

export const functions: Functions = [
  [':rpc', 'runs on other nodes', 'call block_call', { node: 0, runs: 1, waits: true, endless: [4], badrpc: true, remotePids: true }],
  [':rpc', 'runs on other nodes', 'cast async_call', { node: 0, runs: 1 }],
  [':rpc', 'runs on other nodes', 'multicall', { runs: 1, waits: true, endless: [3, 4] }],
  [':rpc', 'runs on other nodes', 'eval_everywhere abcast sbcast'],
  [':rpc', 'needs a cluster', 'yield', { waits: true, badrpc: true, remotePids: true }],
  [':rpc', 'needs a cluster', 'nb_yield pinfo pmap parallel_eval server_call multi_server_call'],
  [':erpc', 'runs on other nodes', 'call', { node: 0, runs: 1, waits: true, endless: [2, 4], remotePids: true }],
  [':erpc', 'runs on other nodes', 'cast send_request', { node: 0, runs: 1 }],
  [':erpc', 'runs on other nodes', 'multicall', { runs: 1, waits: true, endless: [2, 4] }],
  [':erpc', 'runs on other nodes', 'multicast', { runs: 1 }],
  [':erpc', 'needs a cluster', 'receive_response', { waits: true, remotePids: true }],
  ['Node', 'runs on other nodes', 'spawn spawn_link spawn_monitor', { node: 0, runs: 1, remotePids: true }],
  ['GenServer', 'runs on other nodes', 'multi_call', { value: 1, waits: true, endless: [2, 3], callback: 'handle_call' }],
  ['GenServer', 'runs on other nodes', 'abcast', { value: 1, callback: 'handle_cast' }],
  [':gen_server', 'runs on other nodes', 'multi_call', { value: 1, waits: true }],
  [':gen_server', 'runs on other nodes', 'abcast', { value: 1 }],
];
