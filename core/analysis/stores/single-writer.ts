/** Decides whether only one process at a time can reach a write. */

import { collect, type FileFacts, fullNameOf, functionClauseOf, groupBy } from '../../elixir/facts';
import { type Expr, tupleItems } from '../../elixir/ir';
import { knownBehaviours } from '../../libraries/functions';
import {
  type CallSite,
  type ConditionEvidence,
  callersOfFunction,
  maxCallDepth,
  placeOf,
  runsInOtherProcess,
  stepAt,
  stepsIn,
} from '../calls/call-graph';
import { runsInOrBeforeServer } from '../processes/before-start';
import { entryPointsOf, entryPointsOfFunction, isInTask, lifetimeOf, type ProcessEntryPoint } from '../processes/entry-points';
import { type InstanceScope, instancesOf } from '../processes/instances';
import { everyCallPath, findOnEveryCallPath } from '../solver/call-paths';
import type { Code } from '../summaries/project-code';
import type { Step, Summary } from '../summaries/summary';
import { definitionOf } from '../values/data-flow';
import { isLeaseName } from '../values/name-words';
import { comesOnlyFrom } from '../values/origins';
import { writesOfField, writesOfSameKey } from './accesses';
import { isSharedByNodes } from './backing';

/** Whether the function is a test or benchmark helper that is compiled with the production code. */
export const isTestSupport = ({ module, path }: Summary): boolean =>
  /(?:^|\.)(?:Test(?:Support|Helpers?|Utils?)|Bench(?:marks?)?)(?:\.|$)/.test(module) || /test_support\//.test(path);

/** Returns the production entry points that reach the call, also following dispatch through the project's own behaviours. */
export const productionEntryPointsOf = (code: Code, call: CallSite): readonly ProcessEntryPoint[] =>
  entryPointsOf(code, call)
    .flatMap((entry) => entryPointsThroughDispatch(code, entry))
    .filter(({ function: fn }) => !isTestSupport(fn) && !fn.path.endsWith('.exs'));

export interface WriteTarget {
  readonly call: CallSite;
  /** The written field, if the write is to a database row. */
  readonly field?: string | undefined;
  /** Whether the write depends on the local node's name, so that each node is assumed to write its own key. */
  readonly isOfNode?: boolean;
}

/** The one module whose processes run a call. */
interface Server {
  readonly module: string;
  readonly instances: InstanceScope | undefined;
  readonly entries: readonly [ProcessEntryPoint, ...ProcessEntryPoint[]];
}

function soleServerOf(code: Code, [first, ...others]: readonly ProcessEntryPoint[]): Server | undefined {
  if (!first) return undefined;
  const { module } = first.function;
  const isOwn = (entry: ProcessEntryPoint): boolean => {
    const { kind, function: fn } = entry;
    const isProcess = kind === 'callback' && knownBehaviours.get(fn.behaviour ?? '')?.isProcess && lifetimeOf(entry) === undefined;
    return fn.module === module && (isProcess === true || (kind === 'task' && fn.name === 'start_link'));
  };
  return [first, ...others].every(isOwn) ? { module, instances: instancesOf(code, module), entries: [first, ...others] } : undefined;
}

/** If two servers reach the call, and one does so only before it starts the other, returns that other. */
function serverAfterSetup(code: Code, call: CallSite, entries: readonly ProcessEntryPoint[]): Server | undefined {
  const groups = [...groupBy(entries, ({ function: fn }) => fn.module).values()];
  if (groups.length !== 2 || entries.some((entry) => entry.kind !== 'callback' || lifetimeOf(entry))) return undefined;
  return groups.map((group) => soleServerOf(code, group)).find((server) => server && runsInOrBeforeServer(code, call, server.module));
}

/**
 * Whether only one process appears to run the write: a server with a single instance, or the one that owns the key. For data that nodes
 * share, the server must be unique in the cluster. For node-local data, startup code, a registered process and `:sys.replace_state` also
 * qualify.
 */
export function isRunByOneServer(code: Code, { call, field, isOfNode }: WriteTarget): ConditionEvidence {
  const all = productionEntryPointsOf(code, call);
  const isShared = !isOfNode && isSharedByNodes(code, call);
  // Startup code counts for shared data, because nodes that boot together race for it.
  const entries = isShared ? all : all.filter((entry) => !runsAtBoot(entry));
  if (entries.length === 0)
    return all.length > 0 ? { holds: true, because: 'Only application startup reaches this code.' } : { holds: false };
  const registered = isShared ? undefined : findOnEveryCallPath(code, call, hasRegisteredOwnName);
  if (registered) return { holds: true, because: 'Only a process that has registered its name gets here.', at: registered };
  const lent = isShared
    ? undefined
    : findOnEveryCallPath(code, call, (site) => stepAt(site).under.at(-1) === ':sys.replace_state' || undefined);
  if (lent) return { holds: true, because: 'This runs inside the server whose state is replaced.', at: lent };
  const server = soleServerOf(code, entries) ?? (isShared ? undefined : serverAfterSetup(code, call, entries));
  if (!server?.instances) return { holds: false };
  const { module, instances } = server;
  if (isShared && instances.per !== 'cluster') return { holds: false };
  if (instances.isKeyed && !entries.every((entry) => isKeyedByState(entry, call))) return { holds: false };
  const others = !isShared ? [] : field === undefined ? writesOfSameKey(code, call) : writesOfField(code, field);
  const other = others.find((site) =>
    productionEntryPointsOf(code, site).some((entry) => entry.function.module !== module && !runsAtBoot(entry)),
  );
  if (other) return { holds: false, shows: 'Another process writes it here.', at: other };
  const how = instances.isKeyed
    ? 'each of its processes writes its own key'
    : `${instances.per === 'cluster' ? 'the cluster' : 'each node'} has one such process`;
  const when = server.entries.length < entries.length ? ' once it has started' : '';
  return { holds: true, because: `Only ${module} reaches this code${when}, and ${how}.`, at: server.entries[0].through[0] ?? call };
}

/** Whether the clause has already run `Process.register(self(), :name)`, which raises in every process but one. */
function hasRegisteredOwnName(site: CallSite): boolean | undefined {
  const own = stepAt(site);
  if (runsInOtherProcess(own)) return false;
  const registers = ({ calls, args: [pid, name], clause }: Step): boolean =>
    calls === 'Process.register' && clause === own.clause && pid?.from.length === 0 && name?.constant !== undefined;
  return site.function.steps.slice(0, site.at).some(registers) || undefined;
}

/** Returns the entry point if the call writes shared data and is run only by a server that has an instance on every node. */
export function writerOnEveryNode(code: Code, call: CallSite): ProcessEntryPoint | undefined {
  const server = isSharedByNodes(code, call) ? soleServerOf(code, productionEntryPointsOf(code, call)) : undefined;
  return server?.instances?.per === 'node' ? server.entries[0] : undefined;
}

/** Whether the server calls something named like a lease, and so may be active on one node only. A match lowers the finding's severity. */
export const mayCheckLeadership = (code: Code, { function: fn }: ProcessEntryPoint): boolean =>
  stepsIn(code, fn.module).some(({ calls }) => isLeaseName(calls));

/** Whether every caller passes its own pid as the key. `key` is the index of that parameter. */
export function isKeyedByCallers(code: Code, call: CallSite, key: number): ConditionEvidence {
  const start = { site: call, argument: -1 };
  const handedOn = ({ site, argument }: typeof start) => (argument < 0 ? key : stepAt(site).args[argument]?.parameter);
  const { path, found } = everyCallPath(start, {
    callers: (callee) => callersOfFunction(code, callee.site.function).map((site) => ({ site, argument: handedOn(callee) ?? key })),
    stopAt(caller) {
      const { site, argument } = caller;
      if (handedOn(caller) !== undefined) return caller !== start && runsInOtherProcess(stepAt(site)) ? false : undefined;
      return code.gatherIn(site.function.path, selfArgumentPositionsIn).includes(`${placeOf(site).range.start} ${argument}`);
    },
    limits: { hops: maxCallDepth },
  });
  return found ? { holds: true, because: 'Every caller writes under its own pid.', at: (path.at(-2) ?? found).site } : { holds: false };
}

/** Returns `"<call offset> <argument index>"` for each argument that is `self()` or a tuple containing it. */
const selfArgumentPositionsIn = (file: FileFacts): readonly string[] =>
  collect(file.exprs, (e) => {
    const isOwn = (arg: Expr) => [arg, ...tupleItems(definitionOf(file, arg))].some((part) => comesOnlyFrom(file, part, 'self'));
    return e.kind === 'call' && !isInTask(file, e) ? e.args.flatMap((arg, at) => (isOwn(arg) ? `${e.callee.start} ${at}` : [])) : [];
  });

/**
 * Whether the path runs from an `Application` callback. A path through a capture with parameters does not count: that handler runs later.
 */
const runsAtBoot = ({ kind, function: fn, through }: ProcessEntryPoint): boolean =>
  kind === 'callback' && fn.behaviour === 'Application' && through.map(stepAt).every(({ args, arity }) => args.length === arity);

/** Whether an argument of the write before its value comes from the state, the last parameter of the callback. */
function isKeyedByState({ function: fn, through }: ProcessEntryPoint, write: CallSite): boolean {
  const { calls, args } = stepAt(write);
  // If the argument is a whole row or a command, it contains the key.
  let sources = [
    ...(args.length === 1 || /command!?$/.test(calls) ? args : args.slice(0, -1)).flatMap(({ from }) => from),
    args.at(-1)?.first,
  ];
  for (const site of [...through].reverse()) {
    sources = [...new Set(sources)].flatMap((at) => (typeof at === 'number' ? (stepAt(site).args[at]?.from ?? []) : []));
  }
  return sources.includes(fn.arity - 1);
}

/** For a callback of a project behaviour, returns the entry points of the functions that call `module.callback(…)`. Otherwise `[entry]`. */
function entryPointsThroughDispatch(code: Code, entry: ProcessEntryPoint): readonly ProcessEntryPoint[] {
  const { kind, function: fn } = entry;
  if (kind !== 'uncalled' || !code.moduleNamed(fn.module)?.behaviours.some((name) => code.defines(name))) return [entry];
  const found = code
    .gather([fn.name], dynamicCalls)
    .filter(({ name, arity }) => name === fn.name && arity === fn.arity)
    .flatMap(({ within, isElsewhere }) =>
      code.functionsNamed(within).flatMap((caller): readonly ProcessEntryPoint[] => {
        return isElsewhere ? [{ kind: 'task', function: caller, through: [] }] : entryPointsOfFunction(code, caller);
      }),
    );
  // The arguments are not followed through the dispatch.
  return found.length > 0 ? found.map((each) => ({ ...each, through: [] })) : [entry];
}

const dynamicCalls = (file: FileFacts) =>
  collect(file.exprs, (e) => {
    const def = e.kind === 'call' && e.receiver && e.module === undefined ? functionClauseOf(file, e)?.def : undefined;
    return def && e.kind === 'call'
      ? [{ name: e.name, arity: e.args.length, within: fullNameOf(def), isElsewhere: isInTask(file, e) }]
      : [];
  });
