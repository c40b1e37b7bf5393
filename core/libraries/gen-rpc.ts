/** gen_rpc: remote calls over dedicated connections. Based on the source of EMQX's fork, version 3.6.0. */
import { type Hover, qualifiedFunctionNames } from './hover';
import type { LibraryFunctionTable, Packages } from './library';
import type { PartKind } from './part';

export const packages: Packages = { gen_rpc: { cluster: true } };

export const functions: LibraryFunctionTable = [
  // Unlike `:rpc.call`, `:gen_rpc.call` to another node has a default timeout.
  [':gen_rpc', 'runs on other nodes', 'call', { node: 0, runs: 1, waits: true, badrpc: true, remotePids: true }],
  [':gen_rpc', 'runs on other nodes', 'cast ordered_cast async_call', { node: 0, runs: 1 }],
  [':gen_rpc', 'runs on other nodes', 'multicall', { runs: 1, waits: true, endless: [3, 4], optionalNodes: true, failures: 'pair' }],
  [':gen_rpc', 'runs on other nodes', 'eval_everywhere', { runs: 1 }],
  [':gen_rpc', 'runs on other nodes', 'abcast sbcast'],
  [':gen_rpc', 'needs a cluster', 'yield', { waits: true, badrpc: true, remotePids: true }],
  [':gen_rpc', 'needs a cluster', 'nb_yield nodes'],
];

const afterHealText = 'The next call connects again. Nothing is retried, and a call that failed may have been executed.';

export const hovers: readonly Hover[] = [
  {
    functions: [':gen_rpc.call'],
    split:
      'A call to the other side waits for its timeout (15 s by default) or until the connection fails. Then it returns `{:badrpc, reason}` or `{:badtcp, reason}`.',
    heal: afterHealText,
    rules: ['rpc-badrpc-unhandled', 'rpc-in-loop'],
  },
  {
    functions: [':gen_rpc.multicall'],
    split:
      'Nodes on the other side are listed in the second element, once the connection fails or after the timeout, which applies to each node in turn.',
    heal: `${afterHealText} Without an explicit node list, nodes whose connection was closed are skipped.`,
    rules: ['multicall-failures-ignored', 'rpc-infinite-timeout'],
  },
  {
    functions: qualifiedFunctionNames(':gen_rpc', 'cast ordered_cast eval_everywhere abcast'),
    split: 'Messages to the other side are silently lost when the connection fails.',
    heal: 'Lost messages are not resent. If the message must arrive, request a reply.',
    rules: [],
    reference: 'https://github.com/emqx/gen_rpc#api',
  },
];

export const parts: readonly PartKind[] = [
  {
    id: 'gen-rpc',
    heading: 'Calls with gen_rpc',
    purpose: 'messages',
    partition: {
      majority: 'Calls to the other side fail when they time out or their own connection fails. Casts are lost.',
      minority: 'The same.',
      heal: afterHealText,
    },
    glance: ['Calls to the other side fail', 'Calls to the other side fail', 'The next call connects again'],
    needs: ['Callers that handle `{:badtcp, reason}` as well as `{:badrpc, reason}`.'],
    found: [{ calls: qualifiedFunctionNames(':gen_rpc', 'call cast ordered_cast async_call multicall eval_everywhere abcast sbcast') }],
  },
];
