/** Whether only one process at a time gets to a write. */

import { collect, type FileFacts, fullNameOf, functionClauseOf } from '../../elixir/facts';
import { type Expr, tupleItems } from '../../elixir/ir';
import { knownBehaviours } from '../../libraries/functions';
import { type Answer, type CallSite, callersOfFunction, depth, placeOf, runsElsewhere, stepAt, stepsIn } from '../calls/call-graph';
import { type Entry, entriesOf, entriesOfFunction, isInTask, lifetimeOf } from '../processes/entry-points';
import { type Instances, instancesOf } from '../processes/instances';
import { everyWay, onEveryWayTo } from '../solver/ways';
import type { Code } from '../summaries/project-code';
import type { Step, Summary } from '../summaries/summary';
import { definitionOf } from '../values/data-flow';
import { namesLease } from '../values/name-words';
import { comesOnlyFrom } from '../values/origins';
import { writesLike, writesOfField } from './accesses';
import { isSharedByNodes } from './backing';

/** Helpers for tests and benchmarks that are compiled with the production code. */
export const isTestSupport = ({ module, path }: Summary): boolean =>
  /(?:^|\.)(?:Test(?:Support|Helpers?|Utils?)|Bench(?:marks?)?)(?:\.|$)/.test(module) || /test_support\//.test(path);

/** The entries in production, and through the project's own behaviours. */
export const writersOf = (code: Code, call: CallSite): readonly Entry[] =>
  entriesOf(code, call)
    .flatMap((entry) => dispatchersOf(code, entry))
    .filter(({ function: fn }) => !isTestSupport(fn) && !fn.path.endsWith('.exs'));

/** A write, and what it is of. */
export interface Written {
  readonly call: CallSite;
  /** Of a row in the database. */
  readonly field?: string | undefined;
  /** Its key holds the name of the node. */
  readonly isOfNode?: boolean;
}

/** The one module whose processes run a call. */
interface Server {
  readonly module: string;
  readonly instances: Instances | undefined;
  readonly entries: readonly [Entry, ...Entry[]];
}

function serverOf(code: Code, [first, ...others]: readonly Entry[]): Server | undefined {
  if (!first) return undefined;
  const { module } = first.function;
  const isOwn = (entry: Entry): boolean => {
    const { kind, function: fn } = entry;
    const isProcess = kind === 'callback' && knownBehaviours.get(fn.behaviour ?? '')?.isProcess && lifetimeOf(entry) === undefined;
    return fn.module === module && (isProcess === true || (kind === 'task' && fn.name === 'start_link'));
  };
  return [first, ...others].every(isOwn) ? { module, instances: instancesOf(code, module), entries: [first, ...others] } : undefined;
}

/**
 * Whether every production call chain starts at boot, in the one server that there is, or in the server of the key that is written. Of data that nodes
 * share that must be the only one in the cluster.
 */
export function isRunByOneServer(code: Code, { call, field, isOfNode }: Written): Answer {
  const all = writersOf(code, call);
  const isShared = !isOfNode && isSharedByNodes(code, call);
  // Nodes that boot together do race for what they share.
  const entries = isShared ? all : all.filter((entry) => !isBoot(entry));
  if (entries.length === 0)
    return all.length > 0 ? { holds: true, because: 'Only application startup reaches this code.' } : { holds: false };
  const registered = isShared ? undefined : onEveryWayTo(code, call, hasRegistered);
  if (registered) return { holds: true, because: 'Only a process that has registered its name gets here.', at: registered };
  const lent = isShared ? undefined : onEveryWayTo(code, call, (site) => stepAt(site).under.at(-1) === ':sys.replace_state' || undefined);
  if (lent) return { holds: true, because: 'This runs inside the server whose state is replaced.', at: lent };
  const server = serverOf(code, entries);
  if (!server?.instances) return { holds: false };
  const { module, instances } = server;
  if (isShared && instances.per !== 'cluster') return { holds: false };
  if (instances.isKeyed && !entries.every((entry) => isKeyedByState(entry, call))) return { holds: false };
  const others = !isShared ? [] : field === undefined ? writesLike(code, call) : writesOfField(code, field);
  const other = others.find((site) => writersOf(code, site).some((entry) => entry.function.module !== module && !isBoot(entry)));
  if (other) return { holds: false, shows: 'Another process writes it here.', at: other };
  const how = instances.isKeyed
    ? 'each of its processes writes its own key'
    : `${instances.per === 'cluster' ? 'the cluster' : 'each node'} has one such process`;
  return { holds: true, because: `Only ${module} reaches this code, and ${how}.`, at: server.entries[0].through[0] ?? call };
}

/** `Process.register(self(), :name)` raises in every process but one. */
function hasRegistered(site: CallSite): boolean | undefined {
  const own = stepAt(site);
  if (runsElsewhere(own)) return false;
  const registers = ({ calls, args: [pid, name], clause }: Step): boolean =>
    calls === 'Process.register' && clause === own.clause && pid?.from.length === 0 && name?.constant !== undefined;
  return site.function.steps.slice(0, site.at).some(registers) || undefined;
}

/** The callback that runs the call on every node, where only one server does and the nodes share what it writes. */
export function writerOnEveryNode(code: Code, call: CallSite): Entry | undefined {
  const server = isSharedByNodes(code, call) ? serverOf(code, writersOf(code, call)) : undefined;
  return server?.instances?.per === 'node' ? server.entries[0] : undefined;
}

/** A server that calls something named like a lease may work on one node only. The name lowers a finding, and silences none. */
export const mayAskWhoLeads = (code: Code, { function: fn }: Entry): boolean =>
  stepsIn(code, fn.module).some(({ calls }) => namesLease(calls));

/** Whether every caller gives its own pid for this parameter of the function, which is the key. */
export function isKeyedByCallers(code: Code, call: CallSite, key: number): Answer {
  const start = { site: call, argument: -1 };
  const handedOn = ({ site, argument }: typeof start) => (argument < 0 ? key : stepAt(site).args[argument]?.parameter);
  const { path, found } = everyWay(start, {
    callers: (callee) => callersOfFunction(code, callee.site.function).map((site) => ({ site, argument: handedOn(callee) ?? key })),
    stopAt(caller) {
      const { site, argument } = caller;
      if (handedOn(caller) !== undefined) return caller !== start && runsElsewhere(stepAt(site)) ? false : undefined;
      return code.gatherIn(site.function.path, ownPidsIn).includes(`${placeOf(site).range.start} ${argument}`);
    },
    limits: { hops: depth },
  });
  return found ? { holds: true, because: 'Every caller writes under its own pid.', at: (path.at(-2) ?? found).site } : { holds: false };
}

/** The arguments that are `self()`, or a tuple with it: where the call stands, and their index. */
const ownPidsIn = (file: FileFacts): readonly string[] =>
  collect(file.exprs, (e) => {
    const isOwn = (arg: Expr) => [arg, ...tupleItems(definitionOf(file, arg))].some((part) => comesOnlyFrom(file, part, 'self'));
    return e.kind === 'call' && !isInTask(file, e) ? e.args.flatMap((arg, at) => (isOwn(arg) ? `${e.callee.start} ${at}` : [])) : [];
  });

/** A captured function that takes arguments is a handler, which runs later. */
const isBoot = ({ kind, function: fn, through }: Entry): boolean =>
  kind === 'callback' && fn.behaviour === 'Application' && through.map(stepAt).every(({ args, arity }) => args.length === arity);

/** Whether an argument of the write before its value comes from the state, the last parameter of the callback. */
function isKeyedByState({ function: fn, through }: Entry, write: CallSite): boolean {
  const { calls, args } = stepAt(write);
  // A whole row, or a command, has the key in it.
  let sources = [
    ...(args.length === 1 || /command!?$/.test(calls) ? args : args.slice(0, -1)).flatMap(({ from }) => from),
    args.at(-1)?.first,
  ];
  for (const site of [...through].reverse()) {
    sources = [...new Set(sources)].flatMap((at) => (typeof at === 'number' ? (stepAt(site).args[at]?.from ?? []) : []));
  }
  return sources.includes(fn.arity - 1);
}

/** For a callback of one of the project's own behaviours, the entries of the functions that call `module.callback(…)`. */
function dispatchersOf(code: Code, entry: Entry): readonly Entry[] {
  const { kind, function: fn } = entry;
  if (kind !== 'uncalled' || !code.moduleNamed(fn.module)?.behaviours.some((name) => code.defines(name))) return [entry];
  const found = code
    .gather([fn.name], dynamicCalls)
    .filter(({ name, arity }) => name === fn.name && arity === fn.arity)
    .flatMap(({ within, isElsewhere }) =>
      code.functionsNamed(within).flatMap((caller): readonly Entry[] => {
        return isElsewhere ? [{ kind: 'task', function: caller, through: [] }] : entriesOfFunction(code, caller);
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
