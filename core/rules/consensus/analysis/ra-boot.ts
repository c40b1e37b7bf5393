/** How a project's `:ra` servers come up: whether they are recovered after a restart, and whether each node forms its own cluster. */

import { callSiteOf } from '../../../analysis/calls/call-graph';
import { entryPointsOf } from '../../../analysis/processes/entry-points';
import { callPathsTo, sameFileCallers } from '../../../analysis/solver/call-paths';
import { parameterBehind } from '../../../analysis/values/bindings';
import { conditionsAt } from '../../../analysis/values/control-dependence';
import { argumentPassedBy, calledFunction, definitionOf, precedes, reachedFrom } from '../../../analysis/values/data-flow';
import { constantOf } from '../../../analysis/values/evaluation/evaluate';
import { comesOnlyFrom } from '../../../analysis/values/origins';
import { ancestorPairsOf, callsTo, type FileFacts, functionClauseOf } from '../../../elixir/facts';
import { type Call, calledName, type Expr, keywordValue, tupleItems } from '../../../elixir/ir';
import { argumentOf } from '../../../libraries/functions';
import { membership, raftFunctions } from '../../../libraries/ra';
import type { ProjectFacts } from '../../../project/project';
import type { Place } from '../../../text/positions';
import { callsInProject, isScriptOrTestPath } from './ra';

/** Whether the project calls a function of `:ra`, also by its name through `:rpc`. */
const mayRun = ({ code }: ProjectFacts, name: string): boolean => code.mayCall(`:ra.${name}`) || code.names(name);

/** Returns the file's first call that creates a server, if nothing in the project recovers one. */
export function findStartWithoutRestart(file: FileFacts, project: ProjectFacts): Call | undefined {
  if (mayRun(project, 'restart_server') || mayRun(project, 'start_or_restart_cluster')) return undefined;
  if (project.code.names('server_recovery_strategy')) return undefined;
  return callsTo(file, [':ra.start_server', ':ra.start_cluster']).find((start) => {
    const clause = functionClauseOf(file, start);
    if (!clause || callsTo(file, [':ra.force_delete_server'], clause).some((wipe) => precedes(file, wipe, start))) return false;
    // A function that forms the cluster and has no caller is run by hand, and says nothing about how a node boots.
    const isRun = () => entryPointsOf(project.code, callSiteOf(file, start)).some(({ kind }) => kind === 'callback' || kind === 'task');
    return start.name === 'start_server' || isRun();
  });
}

/** Yields each call that makes this node a cluster of one on every node, with an `:ra.add_member` that can only add such servers. */
export function* joinedSoloClustersIn(file: FileFacts, project: ProjectFacts): Iterable<{ readonly start: Call; readonly join: Place }> {
  for (const start of callsTo(file, membership.forming)) {
    const name = soleLocalMemberNameOf(file, start);
    if (!name || !runsUnconditionally(file, start)) continue;
    // A server that holds no election has no history, and may join another cluster.
    const isServer = start.name === 'start_server';
    if (isServer && !callsTo(file, [':ra.trigger_election']).some((election) => runsUnconditionally(file, election))) continue;
    const startsEmptyServers =
      callsInProject(project, [':ra.start_server']).length > (isServer ? 1 : 0) || project.code.names('start_server');
    if (startsEmptyServers || mayRun(project, 'force_delete_server')) continue;
    const own = constantOf(file, name);
    const join = project.code
      .gatherCalling(':ra.add_member', addedMembersIn)
      .find(({ at, server }) => !isScriptOrTestPath(at.path) && (!own || !server || own === server));
    if (join) yield { start, join: join.at };
  }
}

const addedMembersIn = (file: FileFacts) =>
  callsTo(file, [':ra.add_member']).map(({ args: [, member], callee: { start, end } }) => {
    const [name] = tupleItems(member && definitionOf(file, member), 2);
    return { at: { path: file.path, range: { start, end } }, server: name && constantOf(file, name) };
  });

/** Returns `name` if the initial members are `[{name, node()}]`. */
function soleLocalMemberNameOf(file: FileFacts, start: Call): Expr | undefined {
  const given = argumentOf(start, 'members') ?? keywordValue(start.args[1] && definitionOf(file, start.args[1]), 'initial_members');
  const members = given && definitionOf(file, given);
  const [only, other] = members?.kind === 'list' && !members.tail ? members.items : [];
  const [name, node] = only ? serverIdPartsOf(file, only) : [];
  return !other && node && comesOnlyFrom(file, node, 'this-node') ? name : undefined;
}

/** Returns the name and the node of a server id, which a helper may build from its arguments. */
function serverIdPartsOf(file: FileFacts, id: Expr): readonly Expr[] {
  const calls = [...reachedFrom([id], (e) => [definitionOf(file, e, 1)])].filter((e) => e.kind === 'call');
  return tupleItems(definitionOf(file, id), 2).map((part) => {
    const source = parameterBehind(file, part);
    const call = source && calls.find((each) => calledFunction(file, each) === source.clause.def);
    return (source && argumentPassedBy(call, source.clause.def, source.index)) ?? part;
  });
}

/** Whether some path in the file reaches the call with no condition that could select one node. Results of starting `:ra` are none. */
function runsUnconditionally(file: FileFacts, call: Call): boolean {
  const isStartResult = (e: Expr): boolean => raftFunctions.test(calledName(e)) && calledName(e).includes('start');
  const isConditional = (site: Expr): boolean => {
    const def = functionClauseOf(file, site)?.def;
    if (def && !def.callback && def.clauses.length > 1) return true;
    const tests = [...ancestorPairsOf(file, site)].flatMap(([above, below]) => conditionsAt(above, below));
    return tests.some((test) => !isStartResult(definitionOf(file, test)));
  };
  const paths = callPathsTo<Expr>([call], { ...sameFileCallers(file), stopAt: (site) => (isConditional(site) ? false : undefined) });
  return [...paths].some(({ end }) => end === 'uncalled');
}
