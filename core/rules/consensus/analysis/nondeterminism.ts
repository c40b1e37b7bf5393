/** Finds the values that differ between the replicas of a `:ra` machine, in its own file and in the modules that it calls. */

import { defineFlow, type FlowSource } from '../../../analysis/solver/flow';
import type { Code } from '../../../analysis/summaries/project-code';
import { conditionsAt } from '../../../analysis/values/control-dependence';
import { calledFunction, clausesOf } from '../../../analysis/values/data-flow';
import { parameterAt } from '../../../analysis/values/flow/backward';
import { everything, withPath } from '../../../analysis/values/flow/parts';
import { clockOf } from '../../../analysis/values/known-functions';
import { isLogging } from '../../../analysis/values/logging';
import { originsOf } from '../../../analysis/values/origins';
import { exprsIn, type FileFacts, findFunction, type ModuleDef, moduleOf, onceFor } from '../../../elixir/facts';
import { type Call, calledName, children, conditionOf, descendants, type Expr } from '../../../elixir/ir';
import { hasAnyEffect, libraryFunctionOf, serviceClientModules } from '../../../libraries/functions';
import { idFunctions } from '../../../libraries/uuid';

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

/** Returns the expressions that the module compares or branches on, and their origins. */
export const conditionValuesIn = onceFor((module: ModuleDef, file: FileFacts): ReadonlySet<Expr> => {
  const parts = exprsIn(file, module).flatMap((e) => {
    const condition = conditionOf(e);
    if (condition) return [...descendants(condition)];
    return e.kind === 'binary' && /^(?:[<>]=?|[=!]==?|and|or)$/.test(e.operator) ? [...descendants(e)] : [];
  });
  return new Set(parts.flatMap((part) => [part, ...originsOf(file, part).flatMap((origin) => ('at' in origin ? origin.at : []))]));
});

export function nondeterminismReason(call: Call): string | undefined {
  if (clockOf(call)) return 'differs per node and on replay';
  const name = calledName(call);
  if (call.name === 'node' && call.args.length > 0) return undefined;
  const asks = hasAnyEffect(call, 'reads cache') || libraryFunctionOf(call)?.onMiss || serviceClientModules.includes(call.module ?? '');
  return nondeterministicCalls.find((d) => d.call.test(name))?.why ?? (asks ? externalStateReason : undefined);
}

/** A nondeterministic call. `isOnlyStored`: it reads a clock, and its module neither compares the time nor branches on it. */
export interface Nondeterminism {
  readonly name: string;
  readonly why: string;
  readonly isOnlyStored: boolean;
}

export function nondeterminismOf(file: FileFacts, call: Call): Nondeterminism | undefined {
  const [why, module] = [nondeterminismReason(call), moduleOf(file, call)];
  if (!why || !module) return undefined;
  const isOnlyStored = clockOf(call) !== undefined && !conditionValuesIn(module, file).has(call);
  return { name: call.local ? call.name : calledName(call), why, isOnlyStored };
}

/** Maps the machine's calls of other files to a nondeterministic call there, on which the new state or the reply depends. */
export function nondeterminismBehindCalls(code: Code, file: FileFacts, machine: ModuleDef): ReadonlyMap<Expr, FlowSource<Nondeterminism>> {
  const sources = clausesOf(findFunction(machine, 'apply', 3)).flatMap(({ body }) =>
    ['0/', '1/'].flatMap((part) => replicatedResult.into(file, body, code, [part, everything], () => undefined).sources),
  );
  // The last entry of a call wins: the nearest source, and one that is only stored if there is no other.
  sources.reverse().sort((a, b) => Number(b.found.isOnlyStored) - Number(a.found.isOnlyStored));
  return new Map(sources.map((source) => [source.exit, source]));
}

/** Follows a value to everything that it is computed from or selected by. */
const replicatedResult = defineFlow<Nondeterminism>('nondeterministic results', {
  crosses: ['result'],
  isComputed: true,
  // An attribute is computed when the module is compiled. The parameters of `apply/3` are the same on every replica.
  stopAt: (file, e) => e.kind === 'attribute' || parameterAt(file, e)?.owner.def.callback !== undefined,
  from: (file, e) => e.kind === 'call' && nondeterminismOf(file, e),
  through(file, e) {
    if (e.kind !== 'call' || calledFunction(file, e)) return undefined;
    if (isLogging(e)) return [];
    // A configured module is assumed to be the same on every replica.
    return e.receiver ? withPath(e.args, [everything]) : undefined;
  },
  besides(file, e) {
    const selectsClause = e.kind === 'call' && (calledFunction(file, e)?.clauses.length ?? 0) > 1;
    const last = children(e).at(-1);
    const tested = e.kind === 'call' || !last ? [] : conditionsAt(e, last);
    return withPath(selectsClause ? e.args : tested, [everything]);
  },
});
