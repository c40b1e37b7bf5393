/** The log lines of a symptom: a pid, name or call fails across nodes. */

import { likely } from '../log/log-line';
import type { Symptom } from '../symptom';
import { symptomOf } from '../symptom-page';
import page from './remote-call-fails.md';

/** Builds the templates for a failed call to each target, both as Elixir's exit message and as a raw term. */
const failedCallForms = (reason: 'noproc' | 'timeout', ...targets: readonly string[]): readonly string[] =>
  targets.flatMap((target) => [
    ...['GenServer.call', 'GenServer.stop', 'gen_server.call', 'gen_statem.call'].map(
      (call) => `${call}(${target}…(EXIT) ${reason === 'noproc' ? 'no process' : 'time out'}`,
    ),
    `${reason}, {<word>, :call, [${target}`,
  ]);

/** Builds the templates for a failed connection of gen_rpc, in the original wording and in that of EMQX's fork. */
const genRpcConnectForms = (...reasons: readonly string[]): readonly string[] =>
  reasons.flatMap((reason) => [
    `event=connect_to_remote_server peer=<peer> result=failure reason="${reason}`,
    `event=connect_to_remote_server, peer=<peer>, port=<port>, reason=${reason}`,
  ]);

const nameOnNodeTarget = '{<module>, <erlang>}';
const globalName = ['{:global,', '{:via, :global,'];
const replicatedName = ['{:via, Horde.Registry,', '{:via, :syn,', '{:via, :swarm,'];

export const remoteCallFails: Symptom = symptomOf(page, [
  {
    origin: 'OTP: erl_erts_errors.erl, pg.erl; Elixir: Process',
    causes: ['remote-pid-used-locally'],
    forms: [
      'not a local pid',
      'nolocal, <remote>',
      'could not register <remote>',
      ...['is_process_alive', 'process_info'].flatMap((name) => [`${name}(<remote>`, `${name}, [<remote>`]),
    ],
  },
  {
    origin: 'OTP: erl_stdlib_errors.erl',
    causes: ['table-of-other-node'],
    forms: [':ets.<word>(<remote>', 'badarg, [{:ets, <word>, [<remote>'],
  },
  {
    origin: 'OTP: erts',
    causes: ['pid-of-restarted-node', 'nodes-share-a-name'],
    forms: ['in an old incarnation (<amount>) of this node'],
    suggests: () => [likely('pid-of-restarted-node')],
  },
  {
    origin: 'Elixir: Exception.format_exit/1; OTP: gen.erl',
    causes: ['stale-pid', 'pid-of-restarted-node'],
    forms: failedCallForms('noproc', '<remote>'),
    suggests: () => [likely('stale-pid')],
  },
  {
    origin: 'Elixir: Exception.format_exit/1; OTP: gen.erl; Quantum: check_node/3',
    causes: ['peer-not-ready', 'peer-has-other-role'],
    forms: [
      ...failedCallForms('noproc', nameOnNodeTarget),
      'badrpc, {:EXIT, {:noproc,',
      "badrpc, {'EXIT', {noproc,",
      'exception, {:noproc,',
      'Node <node> is not running. Job',
    ],
  },
  {
    origin: 'Elixir: Exception.format_exit/1; OTP: gen.erl',
    causes: ['name-has-no-owner', 'name-not-yet-visible'],
    forms: failedCallForms('noproc', ...globalName, ...replicatedName),
  },
  {
    origin: 'OTP: gen.erl',
    causes: ['name-not-yet-visible', 'registry-name-conflict'],
    forms: ['process_not_registered_via, Horde.Registry', "process_not_registered_via, 'Elixir.Horde.Registry'"],
    suggests: () => [likely('name-not-yet-visible')],
  },
  {
    origin: 'Elixir: Exception.format_exit/1; OTP: gen.erl, erpc.erl, rpc.erl',
    causes: ['called-node-unreachable'],
    forms: [
      '(EXIT) no connection to <erlang>',
      '(exit) no connection to <erlang>',
      '(stop) no connection to <erlang>',
      'nodedown, <erlang>}, {<word>, :call,',
      'erpc, :noconnection}',
      '(EXIT from <remote>) no connection',
      '(stop) no connection$',
      '(stop) :noconnection',
    ],
    suggests: () => [likely('called-node-unreachable')],
  },
  {
    origin: 'Elixir: Exception.format_exit/1; OTP: gen.erl, erpc.erl, rpc.erl',
    causes: ['remote-process-slow', 'link-drops-packets', 'peer-frozen'],
    forms: [
      ...failedCallForms('timeout', '<remote>', nameOnNodeTarget, ...globalName, ...replicatedName),
      'erpc, :timeout}',
      'badrpc, :timeout}',
    ],
    isVague: true,
    leavesOpen:
      'A timeout does not say whether the call ran. If the node or the link was dead, `not responding` follows within 75 s by default.',
  },
  {
    origin: 'OTP: rpc.erl',
    causes: ['called-node-unreachable', 'peer-not-running', 'cookies-differ', 'base-name-differs'],
    forms: ['badrpc, :nodedown}'],
    suggests: () => [likely('called-node-unreachable')],
  },
  {
    origin: 'gen_rpc: gen_rpc_driver_tcp.erl, gen_rpc_driver_ssl.erl',
    causes: ['gen-rpc-port-unreachable', 'called-node-unreachable'],
    forms: genRpcConnectForms('econnrefused', 'timeout', 'etimedout'),
    suggests: () => [likely('gen-rpc-port-unreachable')],
  },
  {
    origin: 'gen_rpc: gen_rpc_driver_tcp.erl, gen_rpc_driver_ssl.erl',
    causes: ['called-node-unreachable', 'gen-rpc-port-unreachable'],
    forms: genRpcConnectForms('ehostunreach', 'enetunreach'),
    suggests: () => [likely('called-node-unreachable')],
  },
  {
    origin: 'Elixir: the messages of its exceptions; OTP: rpc.erl',
    causes: ['badrpc-used-as-result'],
    forms: [
      'not found in:',
      'got:',
      'hand side value:',
      'clause matching:',
      'not implemented for',
      'Got value:',
      'badmatch,',
      'badmap,',
      'case_clause,',
    ].map((error) => `${error} {:badrpc,`),
    suggests: () => [likely('badrpc-used-as-result')],
  },
  {
    origin: 'Horde: uniform_distribution.ex, uniform_quorum_distribution.ex, dynamic_supervisor_impl.ex',
    causes: ['horde-members-not-alive'],
    forms: [':no_alive_nodes}', ':quorum_not_met}', ':node_dead_or_shutting_down,'],
    suggests: () => [likely('horde-members-not-alive')],
  },
  {
    origin: 'OTP: net_kernel.erl',
    causes: ['node-name-not-an-atom'],
    forms: [
      'no function clause matching in :net_kernel.connect_node/1',
      'no function clause matching in :net_adm.ping/1',
      'function_clause, [{:net_kernel, :connect_node,',
    ],
  },
  {
    origin: 'OTP: net_kernel.erl, global.erl; Elixir: FunctionClauseError',
    causes: ['cluster-message-unhandled'],
    forms: ['nodeup', 'nodedown', 'global_name_conflict'].flatMap((tag) => [
      `.handle_info({:${tag},`,
      `function_clause, [{<module>, :handle_info, [{:${tag},`,
    ]),
    suggests: () => [likely('cluster-message-unhandled')],
  },
]);
