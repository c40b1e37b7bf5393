/** Finds code that needs other nodes before the application can finish booting or pass a readiness probe. */

import {
  type CallSite,
  callSiteOf,
  callSitesInFunction,
  placeOf,
  runsInOtherProcess,
  stepAt,
  stepsIn,
} from '../../analysis/calls/call-graph';
import { projectCallersByFunction, someCallPath } from '../../analysis/solver/call-paths';
import { gatherNamed } from '../../analysis/summaries/descriptions';
import type { Code } from '../../analysis/summaries/project-code';
import { bodiesOf, branchEndsOf, directDefinitionsOf, localCallsOf, reachedFrom, resultsOf } from '../../analysis/values/data-flow';
import { evaluate } from '../../analysis/values/evaluation/evaluate';
import { originsOf } from '../../analysis/values/origins';
import { statementOf, statementsAfter } from '../../analysis/values/result-branches';
import {
  ancestorsOf,
  callsIn,
  callsTo,
  collect,
  exprsIn,
  type FileFacts,
  fullNameOf,
  functionClauseOf,
  functionsIn,
  moduleOf,
} from '../../elixir/facts';
import {
  arrowValuesOf,
  atomOrTagOf,
  type Binary,
  calledName,
  conditionOf,
  descendants,
  type Expr,
  hasPart,
  isAtom,
  isEmptyList,
  stringValue,
} from '../../elixir/ir';
import { waitForTables } from '../../libraries/mnesia';
import { httpServers } from '../../libraries/phoenix';
import type { Place } from '../../text/positions';
import type { ProjectFacts } from '../project';

const nodeListPattern = /Node\.list|erlang\.nodes/;

/** If the expression is the list or count of visible nodes, returns that count on an isolated node. Otherwise returns undefined. */
function countWhenIsolated(file: FileFacts, e: Expr): number | undefined {
  if (e.kind === 'binary' && e.operator === '+' && e.right.kind === 'integer') {
    const count = countWhenIsolated(file, e.left);
    return count === undefined ? undefined : e.right.value + count;
  }
  const nodes = originsOf(file, e).filter((origin) => origin.kind === 'nodes');
  const listed = nodes.find(({ at }) => /^(?:Node\.list|:erlang\.nodes)$/.test(calledName(at)));
  return listed && Number(listed.self);
}

/** Whether the comparison may test for more nodes than an isolated node sees. A non-numeric or unknown threshold counts. */
function comparisonNeedsPeers(file: FileFacts, { operator, left, right }: Binary): boolean {
  const alone = /^(?:[<>]=?|[=!]==?)$/.test(operator) ? countWhenIsolated(file, left) : undefined;
  if (alone === undefined) return false;
  const given = evaluate(file, right);
  const wanted = given.kind === 'unknown' ? (given.fallback ?? given) : given;
  return wanted.kind !== 'number' || wanted.value > alone || (wanted.value === alone && !/^(?:>=|<)$/.test(operator));
}

function testsPeers(file: FileFacts, e: Expr): boolean {
  if (e.kind === 'binary') return comparisonNeedsPeers(file, e);
  const list = e.kind === 'case' && e.clauses.some(({ patterns }) => isEmptyList(patterns[0])) ? e.subject : undefined;
  const tested = e.kind === 'call' && /^Enum\.(?:empty|any)\?$/.test(calledName(e)) && e.args.length === 1 ? e.args[0] : list;
  return tested !== undefined && countWhenIsolated(file, tested) === 0;
}

const conditionsOf = (e: Expr): readonly Expr[] =>
  e.kind === 'with' ? arrowValuesOf(e) : e.kind === 'cond' ? e.clauses.flatMap(({ patterns }) => patterns) : [conditionOf(e) ?? []].flat();

const isFailure = (e: Expr): boolean => /^(?:false|error|not_ready|unhealthy|service_unavailable)$/.test(atomOrTagOf(e) ?? '');

/** The inputs of a condition that must hold for a probe or a wait to succeed. `test` locates a check for peers in the same file. */
interface SuccessInputs {
  readonly test: Place | undefined;
  /** The called functions, to be followed into other files. */
  readonly calls: readonly string[];
}

/** Collects the conditions required for success. Skips `or`, where either side may suffice, and data that is only reported. */
function successInputsOf(file: FileFacts, start: readonly Expr[]): SuccessInputs {
  const parts = [
    ...reachedFrom(start, (e): readonly Expr[] => {
      if (e.kind === 'binary') return /^(?:and|&&|==)$/.test(e.operator) ? [e.left, e.right] : [];
      if (e.kind === 'unary') return [e.operand];
      if (e.kind === 'call' && calledName(e) === 'Enum.all?') return e.args[0] ? [e.args[0]] : [];
      if (e.kind === 'list') return e.items;
      if (conditionsOf(e).length === 0)
        return branchEndsOf(e) ? [e.kind === 'block' ? (e.body.at(-1) ?? e) : e] : directDefinitionsOf(file, e);
      return e.kind === 'with' || resultsOf(e).some(isFailure) ? conditionsOf(e) : [];
    }),
  ];
  const test = parts.find((e) => (e.kind !== 'case' || start.includes(e) || resultsOf(e).some(isFailure)) && testsPeers(file, e));
  return { test: test && { path: file.path, range: test.range }, calls: parts.map(calledName).filter((name) => /^[A-Z]/.test(name)) };
}

const successInputsIn = (file: FileFacts) =>
  functionsIn(file).map((def) => ({ name: fullNameOf(def), ...successInputsOf(file, bodiesOf(def)) }));

function findPeerTest(code: Code, verdict: SuccessInputs): Place | undefined {
  const further = (name: string) => (code.mayReach(name, nodeListPattern, 3) ? gatherNamed(code, name, successInputsIn) : []);
  const names = reachedFrom(verdict.calls, (name) => further(name).flatMap(({ calls }) => calls));
  return verdict.test ?? [...names].flatMap(further).find(({ test }) => test)?.test;
}

const lastSegment = (path: string): string => (path.split('?')[0] ?? '').replace(/\/$/, '').replace(/^.*\//, '');

/** Finds branches that respond with HTTP 503, along with the paths in their route or function head. */
const unavailableResponsesIn = (file: FileFacts) =>
  collect(file.exprs, (e) => {
    if (!isAtom(e, 'service_unavailable') && !(e.kind === 'integer' && e.value === 503)) return [];
    const around = [...ancestorsOf(file, e)];
    const branch = around.find((each) => conditionsOf(each).length > 0);
    const clause = functionClauseOf(file, e);
    const route = around.find((each) => each.kind === 'call' && /^(?:get|match)$/.test(each.name) && each.blocks);
    const heads = route?.kind === 'call' ? route.args : (clause?.clause.patterns ?? []);
    const paths = heads.flatMap((head) => [...descendants(head)]).flatMap((part) => stringValue(part) ?? []);
    if (!branch) return [];
    return {
      module: moduleOf(file, e)?.name ?? '',
      name: clause?.def.name,
      paths: paths.map(lastSegment),
      ...successInputsOf(file, [branch, ...conditionsOf(branch)]),
    };
  });

/** Finds routes such as `get "/ready", HealthController, :ready`, and `forward` to a plug. */
const routesIn = (file: FileFacts) =>
  collect(file.exprs, (e) => {
    const [path, module, action] = e.kind === 'call' && /^(?:get|forward)$/.test(e.name) ? e.args : [];
    const text = stringValue(path);
    if (text === undefined || module?.kind !== 'alias') return [];
    return { path: lastSegment(text), module: module.name, name: action?.kind === 'atom' ? action.value : 'call' };
  });

/** Returns the location of a check for peers that makes a request to the probed path fail. */
export function findPeerTestForProbe({ code }: ProjectFacts, probed: string): Place | undefined {
  const path = lastSegment(probed);
  const routes = code.gather([`${path}"`, /\b(?:get|forward)[ (]"\//], routesIn).filter((route) => route.path === path);
  const refusals = code.gather([/\b503\b|service_unavailable/], unavailableResponsesIn).filter(({ paths, module, name }) => {
    if (paths.length > 0) return paths.includes(path);
    return routes.some((route) => `.${module}`.endsWith(`.${route.module}`) && route.name === name);
  });
  return refusals.flatMap((refusal) => findPeerTest(code, refusal) ?? [])[0];
}

const abortsStartup = (e: Expr): boolean => atomOrTagOf(e) === 'stop' || /^(?:Kernel\.(?:raise|exit)|System\.halt)$/.test(calledName(e));

/** Finds calls that may block forever or crash while the node has no peers. */
const peerWaitsIn = (file: FileFacts) => {
  const forTables = callsTo(file, [waitForTables]).filter((call) => {
    const [parent] = ancestorsOf(file, call);
    const timeout = call.args[1] && evaluate(file, call.args[1]);
    const isRequired =
      parent?.kind === 'case' ? resultsOf(parent).some(abortsStartup) : parent?.kind === 'match' && isAtom(parent.pattern, 'ok');
    return (timeout?.kind === 'atom' && timeout.value === 'infinity') || isRequired;
  });
  const forNodes = functionsIn(file).flatMap((def) => {
    const again = localCallsOf(file, def).filter((call) => functionClauseOf(file, call)?.def === def);
    // A retry loop that counts attempts or reads a clock is assumed to give up eventually.
    const givesUp =
      again.some(({ args }) => args.some((arg) => arg.kind !== 'variable' && arg.kind !== 'attribute')) ||
      def.clauses.some((clause) => callsIn(file, clause).some(({ name }) => /_time$|_now$/.test(name)));
    const pauses = (e: Expr): boolean => e.kind === 'receive' || (e.kind === 'call' && e.name.includes('sleep'));
    if (again.length === 0 || givesUp || !def.clauses.some(({ clause }) => hasPart(clause, pauses))) return [];
    const branches = def.clauses.flatMap((clause) => exprsIn(file, clause)).filter((e) => conditionsOf(e).length > 0);
    return successInputsOf(file, [...branches, ...branches.flatMap(conditionsOf)]).test ? again.slice(0, 1) : [];
  });
  const forEvent = callsTo(file, [':net_kernel.monitor_nodes']).filter((call) =>
    statementsAfter(file, statementOf(file, call))
      .flatMap((next) => [...descendants(next)])
      .some((e) => e.kind === 'receive' && !e.after && e.clauses.every(({ patterns }) => atomOrTagOf(patterns[0]) === 'nodeup')),
  );
  return [...forTables, ...forNodes, ...forEvent].flatMap((call) => {
    const site = callSiteOf(file, call);
    return site
      ? { within: `${site.function.module}.${site.function.name}`, start: call.callee.start, isForTables: forTables.includes(call) }
      : [];
  });
};

/** Whether Mnesia may wait for a table copy on another node, with nothing like `force_load_table` to end the wait. */
function mayAwaitRemoteTables(code: Code): boolean {
  const has = (words: RegExp): boolean => code.filesWith([/[Mm]nesia/, words]).length > 0;
  return (
    !has(/force_load_table|set_master_nodes|delete_schema/) && (!has(/create_table/) || has(/add_table_copy|extra_db_nodes|Node\.list/))
  );
}

/** Whether an HTTP server starts before this child or one of its supervisors. */
function startsAfterHttpServer({ children, code }: ProjectFacts, module: string): boolean {
  const serves = (name: string): boolean =>
    httpServers.test(name) || (code.defines(name) && stepsIn(code, name).some(({ calls }) => httpServers.test(calls)));
  const above = reachedFrom(children.get(module) ?? [], ({ supervisor }) => children.get(supervisor ?? '') ?? []);
  return [...children].some(
    ([name, places]) =>
      places.some(({ path, range }) => [...above].some((own) => own.path === path && range.start < own.range.start)) && serves(name),
  );
}

/**
 * Returns the location of a call that blocks the boot, before an HTTP server starts, until another node is up. Waits for Mnesia tables
 * count only if `hasDisk`.
 */
export function bootWaitOf(project: ProjectFacts, hasDisk: boolean): Place | undefined {
  const { code, children } = project;
  const blocksBoot = ({ function: fn, at }: CallSite): boolean =>
    fn.callback === 'Application.start/2'
      ? !fn.steps.slice(0, at).some(({ calls }) => calls === 'Supervisor.start_link')
      : /^(?:init|start_link)$/.test(fn.name) && children.has(fn.module) && !startsAfterHttpServer(project, fn.module);
  const sites = code
    .gather([/wait_for_tables|Node\.list|erlang\.nodes|nodeup/, /wait_for_tables|sleep|receive/], peerWaitsIn)
    .filter(({ isForTables }) => !isForTables || (hasDisk && mayAwaitRemoteTables(code)))
    .flatMap(({ within, start }) =>
      code
        .functionsNamed(within)
        .flatMap(callSitesInFunction)
        .filter((site) => placeOf(site).range.start === start),
    );
  const stopAt = (site: CallSite) =>
    !runsInOtherProcess(stepAt(site)) && (blocksBoot(site) || (site.function.callback ? false : undefined));
  const found = sites.find((site) => someCallPath(site, { ...projectCallersByFunction(code), stopAt }).found);
  return found && placeOf(found);
}
