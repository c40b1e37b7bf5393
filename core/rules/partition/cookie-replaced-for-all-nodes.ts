import {
  callersOf,
  findIn,
  findInFunction,
  onEveryWayTo,
  placeOf,
  type Spot,
  searchFor,
  spotOf,
  spotsOf,
  stepAt,
} from '../../analysis/calls/call-graph';
import { acrossFiles, makeupOf } from '../../analysis/calls/value-composition';
import { roleOf } from '../../analysis/sources/file-role';
import { type Code, onceInCode } from '../../analysis/summaries/project-code';
import type { Step, Summary } from '../../analysis/summaries/summary';
import { type Binding, bindingsUsedIn } from '../../analysis/values/bindings';
import { definitionOf, precedes } from '../../analysis/values/data-flow';
import { namesThisNode } from '../../analysis/values/known-functions';
import { callsTo, collect, type FileFacts, functionClauseOf, parentOf, textOf } from '../../elixir/facts';
import { type Call, type Expr, isEnumeration } from '../../elixir/ir';
import { argumentOf, libraryFunctionOf, packageOf, splitName } from '../../libraries/functions';
import { codeOf, replaceCode, spliceArguments, suggest } from '../../lint/edits/code';
import type { Rule, Suggestion } from '../../lint/rule';
import { tabStop } from '../../lint/suggestion';
import { runsAlone, runsSeveral } from '../../project/evidence';
import type { ProjectFacts } from '../../project/project';
import { connectFunctions, startsBeforeDiscovery } from '../../project/usage/discovery-order';
import { contains } from '../../text/positions';

const setters = ['Node.set_cookie', ':erlang.set_cookie'];

export default {
  id: 'cookie-replaced-for-all-nodes',
  summary: "The default cookie is replaced to reach one foreign node, so the cluster's own nodes are rejected.",
  category: 'availability',
  severity: 'warning',
  hasSuggestions: true,
  triggers: { calls: setters },

  *check(file, { project }) {
    if (!project || roleOf(file.path) !== 'production') return;
    const { code } = project;
    const calls = callsTo(file, setters).filter((call) => setsDefault(file, call));
    if (calls.length === 0 || !hasPeers(project, file.path)) return;
    const restoring = new Set(calls.filter((call) => isOwnCookie(code, file, call)));
    for (const call of calls) {
      const spot = spotOf(file, call);
      if (!spot || restoring.has(call) || isNodeSetup(project, spot)) continue;
      const later = laterCalls(file, call);
      const direct = later.find((each) => findIn(dials, code, file, each));
      const dial = direct ? findIn(dials, code, file, direct) : dialElsewhere(code, spot);
      if (!dial || !reachesOneNode(code, file, call, direct, dial)) continue;
      const isRestored = later.some((each) => restoring.has(each));
      yield {
        range: call.callee,
        message: isRestored
          ? 'Default cookie replaced to reach one node: peers that connect before it is restored are rejected. Use `Node.set_cookie(node, cookie)`.'
          : "Default cookie replaced to reach one node: this cluster's own nodes are rejected when they next connect. Use `Node.set_cookie(node, cookie)`.",
        ...(isRestored && { severity: 'info' as const }),
        related: [{ message: 'The other node is reached here.', ...placeOf(dial) }],
        suggestions: () => forOneNode(file, call, direct && targetOf(direct, dial)),
      };
    }
  },
} satisfies Rule;

function setsDefault(file: FileFacts, { args }: Call): boolean {
  const node = args.length === 2 ? definitionOf(file, args[0] as Expr) : undefined;
  return node ? namesThisNode(node) : args.length === 1;
}

/** Whether something else than this file connects the project's own nodes. */
function hasPeers(project: ProjectFacts, path: string): boolean {
  if (runsAlone(project)) return false;
  if (project.signs.some(({ what }) => what === 'DNS_CLUSTER_QUERY' || packageOf(what)?.discovery)) return true;
  const hasDiscovery = [...project.dependencies.keys()].some((name) => packageOf(name)?.discovery);
  return runsSeveral(project) && (hasDiscovery || project.code.callsTo('Node.connect').some((place) => place.path !== path));
}

function isOwnCookie(code: Code, file: FileFacts, { args }: Call): boolean {
  const { calls, texts } = acrossFiles(code, makeupOf(file, args.slice(-1)));
  return calls.some((name) => name.endsWith('.get_cookie')) || texts.includes('RELEASE_COOKIE');
}

const startsDistribution = searchFor(/\bNode\b|net_kernel/, (_code, { calls }) => calls === 'Node.start' || calls === ':net_kernel.start');

const startsNode = onceInCode<Summary, Spot | undefined>();

/** Whether every node runs this before it meets its peers, so that all end up with the same cookie. */
function isNodeSetup(project: ProjectFacts, spot: Spot): boolean {
  const { code } = project;
  const isSetup = (way: Spot): boolean | undefined => {
    const { by } = way;
    if (startsNode(code, by, () => findInFunction(startsDistribution, code, by))) return true;
    if (by.callback === undefined) return undefined;
    if (code.moduleNamed(by.module)?.behaviours.includes('Application')) return precedesChildren(code, way);
    return by.name === 'init' && startsBeforeDiscovery(project, by.module) === true;
  };
  return onEveryWayTo(code, spot, isSetup) !== undefined;
}

const closuresIn = (file: FileFacts) =>
  collect(file.exprs, (e) => (parentOf(file, e)?.kind === 'tuple' && (e.kind === 'fn' || e.kind === 'capture') ? [e.range] : []));

/** Whether a call in `start/2` runs before the supervision tree starts: not after it, and not in a `{Task, fun}` child. */
function precedesChildren(code: Code, spot: Spot): boolean {
  const { path, range } = placeOf(spot);
  const isAfterStart = spot.by.steps.slice(0, spot.at).some(({ calls }) => calls === 'Supervisor.start_link');
  return !isAfterStart && !code.gatherIn(path, closuresIn).some((closure) => contains(closure, range));
}

const nodeIndexOf = ({ calls, arity }: Pick<Step, 'calls' | 'arity'>): number | undefined =>
  connectFunctions.includes(calls) ? 0 : libraryFunctionOf({ ...splitName(calls), arity })?.node;

const dials = searchFor(/connect|ping|rpc|spawn/i, (_code, step) => nodeIndexOf(step) !== undefined);

/** How many expressions after the call are searched for the connection. */
const lookAhead = 200;

function laterCalls(file: FileFacts, call: Call): readonly Call[] {
  const clause = functionClauseOf(file, call);
  const later = file.byId.slice(call.id + 1, Math.min(clause?.ids.end ?? 0, call.id + lookAhead));
  return later.filter((e) => e.kind === 'call').filter((each) => precedes(file, call, each));
}

/** A connection that a caller makes afterwards, or that another function of the module makes. */
function dialElsewhere(code: Code, spot: Spot): Spot | undefined {
  const after = callersOf(code, spot).flatMap(({ by, at }) => spotsOf(by).slice(at + 1));
  const siblings = code.functionsOf(spot.by.module).flatMap((by) => (by === spot.by ? [] : spotsOf(by)));
  return after.map((each) => dials(code, each)).find(Boolean) ?? siblings.map((each) => dials(code, each, 0)).find(Boolean);
}

const loopsIn = (file: FileFacts) => file.exprs.filter(isEnumeration).map(({ range }) => range);

/** False where one cookie is set for a list of nodes: that is how a node joins its own cluster. */
function reachesOneNode(code: Code, file: FileFacts, set: Call, direct: Call | undefined, dial: Spot): boolean {
  const places = [placeOf(dial), ...(direct ? [{ path: file.path, range: direct.callee }] : [])];
  return !places.some(({ path, range }) =>
    code.gatherIn(path, loopsIn).some((loop) => contains(loop, range) && !(path === file.path && contains(loop, set.range))),
  );
}

/** The node, as the function that sets the cookie names it. */
function targetOf(direct: Call, dial: Spot): Expr | undefined {
  if (connectFunctions.includes(`${direct.module}.${direct.name}`)) return direct.args[0];
  const step = stepAt(dial);
  const parameter = step.args[nodeIndexOf(step) ?? -1]?.parameter;
  const isCalled = dial.by.module === direct.module && dial.by.name === direct.name;
  return argumentOf(direct, 'node') ?? (isCalled && parameter !== undefined ? direct.args[parameter] : undefined);
}

/** The code for a value at an earlier place; undefined if it needs a variable that is bound later. */
function codeAt(file: FileFacts, value: Expr, place: Call): string | undefined {
  const isBound = ({ at }: Binding): boolean => at.range.end <= place.range.start;
  const usable = [value, definitionOf(file, value, 1)].find(
    (e) => bindingsUsedIn(file, e).every(isBound) && !contains(e.range, place.range),
  );
  return usable && !textOf(file, usable.range).includes('\n') ? codeOf(file, usable.range) : undefined;
}

function forOneNode(file: FileFacts, call: Call, target: Expr | undefined): readonly Suggestion[] {
  const known = target && codeAt(file, target, call);
  const node = known ?? tabStop('String.to_atom(System.fetch_env!("REMOTE_NODE"))');
  const title = `Set the cookie for that node only${known ? '' : ' (name the node)'}`;
  const [first, second] = call.args;
  if (first && second) return suggest(title, replaceCode(file, first.range, node));
  if (!call.piped) return suggest(title, spliceArguments(file, call, 0, 0, [node]));
  const rest = { start: call.callee.start, end: call.range.end };
  return suggest(title, replaceCode(file, rest, `then(&${textOf(file, call.callee)}(${node}, &1))`));
}
