import { testedValuesIn } from '../../analysis/values/control-dependence';
import { calledFunction } from '../../analysis/values/data-flow';
import { type ForwardFlow, patternVariableUses, traceForward } from '../../analysis/values/flow/forward';
import { storageWritesOf } from '../../analysis/values/flow/places';
import { clockOf } from '../../analysis/values/known-functions';
import { isLogged } from '../../analysis/values/logging';
import { originsOf } from '../../analysis/values/origins';
import { isDiscarded } from '../../analysis/values/result-branches';
import { enclosing, exprsIn, type FileFacts, functionClauseOf, type ModuleDef, parentOf } from '../../elixir/facts';
import { type Call, calledName, conditionOf, descendants, type Expr } from '../../elixir/ir';
import { hasAnyEffect, libraryFunctionOf, serviceClientModules } from '../../libraries/functions';
import { idFunctions } from '../../libraries/uuid';
import type { Rule } from '../../lint/rule';
import { groupCallsInApply, isReplicaStorageCall, machinesIn } from './analysis/ra';
import { commandSuggestions, metaSuggestions, metaTimeFix } from './edits/ra-meta';

export default {
  id: 'ra-machine-nondeterministic',
  summary: 'The `apply/3` of a `:ra` machine uses a value that differs between replicas.',
  category: 'consistency',
  severity: 'error',
  fixable: 'safe',
  hasSuggestions: true,
  reportsAtOrigin: true,
  triggers: { words: ['apply'], pattern: /\bdef apply\b/ },

  *check(file, context) {
    for (const machine of machinesIn(file, context)) {
      const byReason = new Map(groupCallsInApply(file, machine, nondeterminismReason));
      const causeOf = (call: Call) =>
        nondeterminismReason(call) && (neverReachesState(file, call) ? harmlessReason : nondeterminismReason(call));
      for (const [why, calls] of groupCallsInApply(file, machine, causeOf)) {
        const tested = conditionValuesIn(file, machine);
        // If the machine has per-replica storage, a local read made through a wrapper is assumed to use that storage too.
        const hasStorage = calls.some((each) => isReplicaStorageCall(file, machine, each));
        const foreign = calls.filter((each) => !isReplicaStorageCall(file, machine, each) && !(hasStorage && each.replaces));
        const worst = foreign.length > 0 ? foreign : calls;
        const call = worst.find((each) => tested.has(each)) ?? worst[0] ?? calls[0];
        // An existing suppression comment or baseline entry may point at a harmless call of the same kind.
        const alike = byReason.get(why) ?? calls;
        const other = alike.find((each) => tested.has(each)) ?? alike[0];
        const fix = metaTimeFix(file, machine, calls);
        yield {
          range: call.range,
          ...(other !== call && { alsoAt: other.range.origin ?? other.range }),
          silencedBy: why === harmlessReason ? { message: `The value ${harmlessReason}.`, range: call.range } : undefined,
          message: `Nondeterministic Raft machine: \`${call.local ? '' : `${call.module}.`}${call.name}\` ${why}, so replicas diverge. Use a value from \`meta\` or the command.`,
          ...(clockOf(call) && !tested.has(call) && { severity: 'warning' }),
          ...(foreign.length === 0 && { severity: 'info' }),
          related: calls.filter((other) => other !== call).map(({ range }) => ({ message: 'Another nondeterministic call.', range })),
          ...(fix
            ? { fix }
            : { suggestions: () => [...metaSuggestions(file, machine, calls), ...commandSuggestions(file, context.project, calls)] }),
        };
      }
    }
  },
} satisfies Rule;

const harmlessReason = 'never reaches the state of the machine';
const externalStateReason = 'can differ per node and on replay';

/** Calls whose result differs between nodes or between replays. `why` goes into the message. */
const nondeterministicCalls: readonly { readonly call: RegExp; readonly why: string }[] = [
  { call: /^:rand\.|^Enum\.(?:random|shuffle|take_random)$|^:crypto\.strong_rand_bytes$|^:random\./, why: 'is random' },
  { call: /^Kernel\.make_ref$|^:erlang\.(?:make_ref|unique_integer)$|^System\.unique_integer$/, why: 'differs per node' },
  { call: idFunctions, why: 'differs per node' },
  { call: /^Kernel\.self$|^:erlang\.self$/, why: 'differs per node' },
  { call: /^Kernel\.node$|^Node\.\w+$|^:erlang\.nodes?$|^:net_kernel\./, why: 'differs per node' },
  { call: /^Process\.get$|^:erlang\.get$/, why: 'reads process-local state' },
  {
    call: /^(?:Application\.(?:get_env|fetch_env!?)|System\.(?:get_env|fetch_env!?)|:application\.get_env|:os\.getenv)$/,
    why: 'can be set differently per node',
  },
  {
    call: /^:persistent_term\.get$|^:ets\.(?:lookup\w*|member|match\w*|select\w*|foldl|tab2list|first|next)$/,
    why: 'is node-local',
  },
  {
    call: /(?:^|\.)Repo\.(?:get|all|one|exists|aggregate)\w*[?!]?$|^(?:GenServer|:gen_server)\.call$|^Agent\.get$/,
    why: externalStateReason,
  },
  { call: /^File\.(?:read|stat|ls|exists\?)\w*!?$/, why: externalStateReason },
];

/** Returns the expressions that the machine compares or branches on, and their origins. */
function conditionValuesIn(file: FileFacts, machine: ModuleDef): ReadonlySet<Expr> {
  const parts = exprsIn(file, machine).flatMap((e) => {
    const condition = conditionOf(e);
    if (condition) return [...descendants(condition)];
    return e.kind === 'binary' && /^(?:[<>]=?|[=!]==?|and|or)$/.test(e.operator) ? [...descendants(e)] : [];
  });
  return new Set(parts.flatMap((part) => [part, ...originsOf(file, part).flatMap((origin) => ('at' in origin ? origin.at : []))]));
}

/**
 * Whether the call's result flows only into effects, logs and telemetry, or selects a module to call. A configured module is assumed to be
 * the same on every replica, like the code itself.
 */
function neverReachesState(file: FileFacts, call: Call): boolean {
  const { sinks, open, isCut } = traceForward(file, nonStateFlow, [[call, []]]);
  return sinks.length > 0 && open.length === 0 && !isCut;
}

/**
 * Follows everything that is computed from a value or selected by it. A use that may change the state ends up in the trace's `open` list.
 */
const nonStateFlow: ForwardFlow<true> = {
  stopAt: (file, by) => by.kind === 'call' && !calledFunction(file, by),
  to(file, { kind, by, e, path }) {
    if (kind === 'returned') return functionClauseOf(file, by)?.def.name === 'apply' ? path[0]?.startsWith('2/3') || undefined : [];
    if (isLogged(file, by) || calledName(by) === ':telemetry.execute' || (by.kind === 'call' && by.receiver === e)) return true;
    if (kind === 'pattern' && parentOf(file, by)?.kind === 'match' && testedValuesIn(by).length === 0) return patternVariableUses(file, by);
    const next = kind === 'operand' || by.kind === 'if' ? by : enclosing(file, by, 'case', 'cond', 'with', 'for', 'fn');
    if (!next || isDiscarded(file, next) || (next.kind === 'unary' && next.operator === '^')) return undefined;
    return next.kind === 'call' && storageWritesOf(file, next).length > 0 ? undefined : [[next, []]];
  },
};

function nondeterminismReason(call: Call): string | undefined {
  if (clockOf(call)) return 'differs per node and on replay';
  const name = calledName(call);
  if (call.name === 'node' && call.args.length > 0) return undefined;
  const asks = hasAnyEffect(call, 'reads cache') || libraryFunctionOf(call)?.onMiss || serviceClientModules.includes(call.module ?? '');
  return nondeterministicCalls.find((d) => d.call.test(name))?.why ?? (asks ? externalStateReason : undefined);
}
