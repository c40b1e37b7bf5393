/** Analyses a call that sets the default cookie: which connection follows it, and whether every node makes the same call. */

import {
  type CallSite,
  callersOf,
  callSitesInFunction,
  defineCallSearch,
  findInFunction,
  placeOf,
  stepAt,
} from '../../../analysis/calls/call-graph';
import { compositionOf, extendAcrossFiles } from '../../../analysis/calls/value-composition';
import { findOnEveryCallPath } from '../../../analysis/solver/call-paths';
import { type Code, onceInCode } from '../../../analysis/summaries/project-code';
import type { Step, Summary } from '../../../analysis/summaries/summary';
import { precedes } from '../../../analysis/values/data-flow';
import { collect, type FileFacts, functionClauseOf, parentOf } from '../../../elixir/facts';
import { type Call, calledName, type Expr, isEnumeration } from '../../../elixir/ir';
import { argumentOf, libraryFunctionOf, splitName } from '../../../libraries/functions';
import type { ProjectFacts } from '../../../project/project';
import { connectFunctions, startsBeforeDiscovery } from '../../../project/usage/discovery-order';
import { contains } from '../../../text/positions';

export function restoresOwnCookie(code: Code, file: FileFacts, { args }: Call): boolean {
  const { calls, texts } = extendAcrossFiles(code, compositionOf(file, args.slice(-1)));
  return calls.some((name) => name.endsWith('.get_cookie')) || texts.includes('RELEASE_COOKIE');
}

const distributionStartSearch = defineCallSearch(
  /\bNode\b|net_kernel/,
  (_code, { calls }) => calls === 'Node.start' || calls === ':net_kernel.start',
);

const memoizedNodeStart = onceInCode<Summary, CallSite | undefined>();

/** Whether every node runs this before it meets its peers, so that all end up with the same cookie. */
export function isNodeSetup(project: ProjectFacts, site: CallSite): boolean {
  const { code } = project;
  const isSetup = (way: CallSite): boolean | undefined => {
    const { function: fn } = way;
    if (memoizedNodeStart(code, fn, () => findInFunction(distributionStartSearch, code, fn))) return true;
    if (fn.callback === undefined) return undefined;
    if (code.moduleNamed(fn.module)?.behaviours.includes('Application')) return precedesChildren(code, way);
    return fn.name === 'init' && startsBeforeDiscovery(project, fn.module) === true;
  };
  return findOnEveryCallPath(code, site, isSetup) !== undefined;
}

const closuresInTuples = (file: FileFacts) =>
  collect(file.exprs, (e) => (parentOf(file, e)?.kind === 'tuple' && (e.kind === 'fn' || e.kind === 'capture') ? [e.range] : []));

/** Whether a call in `start/2` runs before the supervision tree starts: not after it, and not in a `{Task, fun}` child. */
function precedesChildren(code: Code, site: CallSite): boolean {
  const { path, range } = placeOf(site);
  const isAfterStart = site.function.steps.slice(0, site.at).some(({ calls }) => calls === 'Supervisor.start_link');
  return !isAfterStart && !code.gatherIn(path, closuresInTuples).some((closure) => contains(closure, range));
}

const nodeArgumentIndexOf = ({ calls, arity }: Pick<Step, 'calls' | 'arity'>): number | undefined =>
  connectFunctions.includes(calls) ? 0 : libraryFunctionOf({ ...splitName(calls), arity })?.node;

export const connectCallSearch = defineCallSearch(/connect|ping|rpc|spawn/i, (_code, step) => nodeArgumentIndexOf(step) !== undefined);

/** How many expressions after the call are searched for the connection. */
const lookAhead = 200;

export function laterCalls(file: FileFacts, call: Call): readonly Call[] {
  const clause = functionClauseOf(file, call);
  const later = file.byId.slice(call.id + 1, Math.min(clause?.ids.end ?? 0, call.id + lookAhead));
  return later.filter((e) => e.kind === 'call').filter((each) => precedes(file, call, each));
}

/** Finds a connection that a caller opens after this function returns, or that another function of the module opens. */
export function findConnectElsewhere(code: Code, site: CallSite): CallSite | undefined {
  const after = callersOf(code, site).flatMap(({ function: fn, at }) => callSitesInFunction(fn).slice(at + 1));
  const siblings = code.functionsOf(site.function.module).flatMap((fn) => (fn === site.function ? [] : callSitesInFunction(fn)));
  return (
    after.map((each) => connectCallSearch(code, each)).find(Boolean) ??
    siblings.map((each) => connectCallSearch(code, each, 0)).find(Boolean)
  );
}

const loopsIn = (file: FileFacts) => file.exprs.filter(isEnumeration).map(({ range }) => range);

/**
 * Whether the cookie appears to be set for a single node. False if the connection is in a loop and `set` is outside that loop, which is how
 * a node joins its own cluster.
 */
export function reachesOneNode(code: Code, file: FileFacts, set: Call, direct: Call | undefined, dial: CallSite): boolean {
  const places = [placeOf(dial), ...(direct ? [{ path: file.path, range: direct.callee }] : [])];
  return !places.some(({ path, range }) =>
    code.gatherIn(path, loopsIn).some((loop) => contains(loop, range) && !(path === file.path && contains(loop, set.range))),
  );
}

/**
 * Returns the argument of `direct` that holds the node to connect to. `direct` is the connecting call `dial`, or a call that leads to it.
 */
export function targetNodeOf(direct: Call, dial: CallSite): Expr | undefined {
  if (connectFunctions.includes(calledName(direct))) return direct.args[0];
  const step = stepAt(dial);
  const parameter = step.args[nodeArgumentIndexOf(step) ?? -1]?.parameter;
  const isCalled = dial.function.module === direct.module && dial.function.name === direct.name;
  return argumentOf(direct, 'node') ?? (isCalled && parameter !== undefined ? direct.args[parameter] : undefined);
}
