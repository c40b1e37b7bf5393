import type { Call } from '../../elixir/ir';
import {
  functionsWhere,
  genServerLikeModules,
  hasAnyEffect,
  libraryFunctionOf,
  modulesWithEffect,
  serviceClientModules,
  splitName,
} from '../../libraries/functions';
import { offering } from '../../lint/edits/attempt';
import type { Rule, Severity } from '../../lint/rule';
import { groupCallsInApply, isReplicaStorageCall, machinesIn } from './analysis/ra';
import { effectSuggestions } from './edits/ra-effect';

export default {
  id: 'ra-machine-side-effect',
  summary: 'The `apply/3` of a `:ra` machine performs a side effect instead of returning it as an effect.',
  category: 'consistency',
  severity: 'error',
  hasSuggestions: true,
  reportsAtOrigin: true,
  whyNoEdit: 'The edit converts only calls that `apply/3` makes itself, or through functions of its module.',
  triggers: { words: ['apply'], pattern: /\bdef apply\b/ },

  *check(file, context) {
    for (const machine of machinesIn(file, context)) {
      for (const [effect, [call, ...others]] of groupCallsInApply(file, machine, sideEffectAdviceFor)) {
        yield {
          range: call.range,
          message: `Side effect in a Raft machine: every replica runs it, and again on log replay. ${effect.instead}.`,
          related: others.map(({ callee }) => ({ message: 'Another side effect of this kind.', range: callee })),
          ...offering(() => effectSuggestions(file, machine, [call, ...others])),
          ...(effect.severity && { severity: effect.severity }),
          ...([call, ...others].every((each) => isReplicaStorageCall(file, machine, each)) && { severity: 'info' }),
        };
      }
    }
  },
} satisfies Rule;

const modCallAdvice = 'Return a `{:mod_call, module, function, arguments}` effect';

interface SideEffectAdvice {
  readonly instead: string;
  readonly severity?: Severity;
}

const libraryCallAdvice: SideEffectAdvice = { instead: modCallAdvice };

/** Kinds of library call that have an effect outside the machine. */
const externalEffectKinds = [
  'inserts rows',
  'changes rows',
  'transaction',
  'tells all nodes',
  'another process',
  'runs on other nodes',
] as const;

const externalServiceModules = [
  ...serviceClientModules,
  ...functionsWhere(({ commands }) => commands).map((name) => splitName(name).module),
];

/** Calls that change something outside of the machine, and what to return instead. */
const sideEffectCalls: readonly (SideEffectAdvice & { readonly call: RegExp })[] = [
  { call: /^(?:Kernel|:erlang)\.send$|^Process\.send$/, instead: 'Return a `{:send_msg, pid, message}` effect' },
  {
    call: /^Process\.send_after$|^:timer\.(?:sleep|(?:send|apply|exit|kill)_\w+)$|^:erlang\.(?:send_after|start_timer)$/,
    instead: 'Return a `{:mod_call, …}` effect, or `{:timer, …}` for the machine itself',
  },
  { call: /^Process\.monitor$|^:erlang\.monitor$/, instead: 'Return a `{:monitor, :process, pid}` effect' },
  { call: /^Node\.monitor$/, instead: 'Return a `{:monitor, :node, node}` effect' },
  {
    call: new RegExp(`^(?:${genServerLikeModules.join('|')}|:gen_statem)\\.(?:cast|call|reply|abcast|multi_call)$`),
    instead: modCallAdvice,
  },
  { call: /(?:^|\.)(?:PubSub|Endpoint)\.(?:local_|direct_)?broadcast\w*!?$/, instead: modCallAdvice },
  { call: new RegExp(`^(?:${externalServiceModules.join('|')})\\.`), instead: modCallAdvice },
  { call: /^File\.(?:write|rm|mkdir|cp|rename|touch)\w*!?$/, instead: modCallAdvice },
  { call: new RegExp(`^(?:${modulesWithEffect('starts child').join('|')})\\.(?:start|terminate)_child$`), instead: modCallAdvice },
  {
    call: /^:ra\.(?:process_command|pipeline_command)$/,
    instead: 'Return a `{:mod_call, :ra, :pipeline_command, [server, command]}` effect',
  },
  {
    call: /^:ets\.(?:insert\w*|delete\w*|update_\w+)$/,
    instead: "Keep the data in the machine's state, or return a `{:mod_call, …}` effect",
    severity: 'warning',
  },
  { call: /^Process\.put$|^:persistent_term\.put$/, instead: "Keep the data in the machine's state", severity: 'warning' },
  {
    call: /^:telemetry\.(?:execute|span)$|^IO\./,
    instead: 'Return a `{:mod_call, …}` effect, which only the leader runs',
    severity: 'info',
  },
];

function sideEffectAdviceFor(call: Call): SideEffectAdvice | undefined {
  const known = sideEffectCalls.find((effect) => effect.call.test(`${call.module}.${call.name}`));
  return known ?? (hasAnyEffect(call, ...externalEffectKinds) && !libraryFunctionOf(call)?.deferred ? libraryCallAdvice : undefined);
}
