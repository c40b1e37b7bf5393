/** Detects encoded terms that contain a node name. The receiver may not have that atom yet, so `[:safe]` would reject them. */

import { defineFlow } from '../../../analysis/solver/flow';
import type { Code } from '../../../analysis/summaries/project-code';
import { withPath } from '../../../analysis/values/flow/parts';
import { callsTo, type FileFacts } from '../../../elixir/facts';
import { type Call, calledName, children } from '../../../elixir/ir';
import { isOneOf } from '../../../text/one-of';

/** Matches calls whose result contains a node name, as pids and references do. */
const nodeNameCallPattern = /^(?:(?:Kernel|:erlang)\.(?:node|self|make_ref)|Node\.(?:self|list)|:erlang\.nodes)$/;

const nodeNameFlow = defineFlow<'name' | 'decoded'>('names of nodes and decoded terms', {
  crosses: ['argument', 'result', 'caller'],
  from: (_file, e) =>
    e.kind === 'call' && (calledName(e) === ':erlang.binary_to_term' ? 'decoded' : nodeNameCallPattern.test(calledName(e)) && 'name'),
  through: (_file, e) => (isOneOf(e.kind, 'tuple', 'list', 'map', 'pair') ? withPath(children(e), []) : undefined),
});

const firstArgComesFrom = (file: FileFacts, { args: [first] }: Call, what: 'name' | 'decoded'): boolean =>
  first !== undefined && nodeNameFlow.into(file, first).sources.some(({ found }) => found === what);

const encodesName = (file: FileFacts): readonly boolean[] => [
  callsTo(file, [':erlang.term_to_binary']).some((call) => firstArgComesFrom(file, call, 'name')),
];

const nodeTakingFunctions = [
  'Node.connect',
  'Node.ping',
  'Node.monitor',
  ':net_kernel.connect_node',
  ':net_adm.ping',
  ':rpc.call',
  ':erpc.call',
];

/** Whether the file uses a decoded term as a node, or the project encodes a node name. */
export const exchangesNodeNames = (file: FileFacts, code: Code | undefined): boolean =>
  callsTo(file, nodeTakingFunctions).some((call) => firstArgComesFrom(file, call, 'decoded')) ||
  (code?.gather(['term_to_binary'], encodesName) ?? encodesName(file)).includes(true);
