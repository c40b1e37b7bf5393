/** The log lines of a symptom: nodes run different code. */

import { type KnownLine, likely, possible } from '../log/log-line';
import type { Symptom } from '../symptom';
import { symptomOf } from '../symptom-page';
import page from './nodes-are-not-alike.md';

const unhandledRemoteMessage: KnownLine = {
  origin: 'Elixir: Logger.Translator; OTP: gen_server.erl; syn: syn_registry.erl',
  causes: ['message-of-other-version', 'cluster-message-unhandled'],
  // Each form suggests a message from another node: it has a remote pid or node name, or comes from a replicating library.
  forms: [
    'no function clause matching in <module>.handle_call/3…Last message (from <remote>)',
    '.handle_call(…, {<remote>,',
    'no function clause matching <module>:handle_call(…, {<remote>,',
    'function_clause, [{<module>, :handle_call, […{<remote>,',
    'GenServer.call(<remote>…(EXIT) an exception was raised: ** (FunctionClauseError)',
    'GenServer.call({<module>, <erlang>}…(EXIT) an exception was raised: ** (FunctionClauseError)',
    'function_clause, [{:syn_',
    'ClauseError)…:syn_registry.',
    'no function clause matching in DeltaCrdt.CausalCrdt.handle_info/2',
  ],
};

/** A cast or plain message does not reveal its sender, so this counts only if two versions of the module fail. */
const unhandledMessageByVersion: KnownLine = {
  origin: 'Elixir: FunctionClauseError, Exception.format_stacktrace/1',
  causes: unhandledRemoteMessage.causes,
  forms: ['cast/2', 'info/2', 'call/3'].map((callback) => `no function clause matching in <module>.handle_${callback} (<word> <version>)`),
  suggests({ values: { module, version } }, log) {
    const other = log.all(unhandledMessageByVersion).find(({ values }) => values.module === module && values.version !== version);
    return other ? [possible('message-of-other-version', other)] : [];
  },
};

export const nodesAreNotAlike: Symptom = symptomOf(page, [
  unhandledRemoteMessage,
  unhandledMessageByVersion,
  {
    origin: 'OTP: erpc.erl, rpc.erl',
    causes: ['versions-differ', 'peer-has-other-role'],
    forms: [
      'exception, :undef, [{<module>,',
      'badrpc, {:EXIT, {:undef,',
      'badrpc: {:EXIT, {:undef,',
      "badrpc, {'EXIT', {undef,",
      'started from <remote> terminating ** (UndefinedFunctionError)',
    ],
  },
  {
    origin: 'Oban: worker.ex',
    causes: ['job-for-other-version'],
    forms: ['unknown worker: <module>'],
    suggests: ({ values }) => (/^[A-Z]/.test(values.module ?? '') ? [likely('job-for-other-version')] : []),
  },
  {
    origin: 'OTP: erl_erts_errors.erl',
    causes: ['term-from-other-build'],
    forms: ['invalid or unsafe external representation of a term', 'binary_to_term(<<131,…[:safe])'],
    suggests: () => [possible('term-from-other-build')],
  },
  {
    origin: 'OTP: erts; Elixir: UndefinedFunctionError',
    causes: ['built-for-other-otp'],
    forms: [
      'This BEAM file was compiled for a later version',
      'This BEAM file was compiled for an old version',
      'function :pg2.<word>/<number> is undefined',
      'undef, [{:pg2,',
    ],
  },
]);
