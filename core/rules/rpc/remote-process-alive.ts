import { enclosingRunnersOf } from '../../analysis/calls/call-graph';
import type { FlowSource } from '../../analysis/solver/flow';
import { codeAround } from '../../analysis/summaries/project-code';
import { definitionOf, sameValue } from '../../analysis/values/data-flow';
import { mayComeFrom, originsOf } from '../../analysis/values/origins';
import { listGivenTo } from '../../analysis/values/result-branches';
import {
  callsTo,
  exprsIn,
  type FileFacts,
  type FunctionClause,
  findFunction,
  functionClauseOf,
  moduleOf,
  onceFor,
  parentOf,
} from '../../elixir/facts';
import { type Call, type Capture, type Expr, type Field, keywordValue, tagOf } from '../../elixir/ir';
import { functionsWhere } from '../../libraries/functions';
import { hordeRegistry, hordeSupervisors, joining } from '../../libraries/horde';
import { offering } from '../../lint/edits/attempt';
import type { Finding, RelatedPlace, Rule } from '../../lint/rule';
import type { ProjectFacts } from '../../project/project';
import { constantsOf, startSitesOfModule } from '../../project/sites';
import { checksNodeOfPid, ownRegistration } from '../../project/usage/cluster-names';
import { clusterLookupFlowIn, messagesBehind, resolverGetting } from './analysis/found-processes';
import { isStoredWithThisNode } from './analysis/stored-node';
import { runOnPidNodeSuggestions } from './edits/remote-pid';

/** Functions that raise for a process of another node. */
const localPidOnlyFunctions = [
  'Process.alive?',
  ':erlang.is_process_alive',
  'Process.info',
  ':erlang.process_info',
  ':erlang.garbage_collect',
  'Process.register',
];
const terminateChildFunction = 'DynamicSupervisor.terminate_child';

export default {
  id: 'remote-process-alive',
  summary: 'A function that accepts only local pids is given a pid that may be remote.',
  category: 'correctness',
  severity: 'warning',
  onlyInCluster: true,
  hasSuggestions: true,

  reportsAtOrigin: true,
  whyNoEdit: 'The edit covers only a plain call, whose pid it can pass to `node/1`.',
  triggers: { calls: [...localPidOnlyFunctions, terminateChildFunction] },

  *check(file, { project }) {
    const code = codeAround(file, project);
    const isLocal = (source: FlowSource<string> | undefined) =>
      project && source?.found === hordeRegistry && areHordeRegistriesLocal(project);
    const reported = new Map<Call | Capture, Finding>();
    for (const use of [
      ...callsTo(file, [...localPidOnlyFunctions, terminateChildFunction]),
      ...localPidOnlyFunctions.flatMap((name) => file.captures.get(name) ?? []),
    ]) {
      const stop = use.kind === 'call' && use.name === 'terminate_child' ? use : undefined;
      const given = use.kind === 'call' ? use.args[stop ? 1 : 0] : listGivenTo(file, use);
      if (!given || enclosingRunnersOf(file, use).includes('rescue') || checksNodeOfPid(file, given)) continue;
      if (stop && !isLocalName(file, stop.args[0])) continue;
      const [source] = clusterLookupFlowIn(code).into(file, given, code, use.kind === 'call' ? [] : ['item']).sources;
      const evidence = source ? lookupEvidence(source) : use.kind === 'call' && remotePidEvidenceFor(file, given, project);
      if (!evidence || isLocal(source) || (stop && mayBeHordeSupervisor(file, stop, project))) continue;
      if (isStoredWithThisNode(file, use, given, source?.exit)) continue;
      reported.set(use, {
        range: use.kind === 'call' ? use.callee : use.range,
        message: remotePidMessageFor(use, use.kind === 'call' ? use.args.length : use.arity),
        // Only `info` for a pid from `$callers`: tasks are rarely started from another node.
        ...(source?.found === 'Process' && { severity: 'info' }),
        related: [evidence],
        ...offering(() => runOnPidNodeSuggestions(file, use, [...reported.keys()], project)),
      });
    }
    yield* reported.values();
  },
} satisfies Rule;

/** Whether the supervisor is a plain, node-local name. Any other form of address may reach the process's node. */
function isLocalName(file: FileFacts, supervisor: Expr | undefined): boolean {
  const name = supervisor && definitionOf(file, supervisor);
  return name?.kind === 'alias' || name?.kind === 'atom';
}

/** Whether the supervisor may be a Horde supervisor, which forwards the `terminate_child/2` request to the child's node. */
function mayBeHordeSupervisor(file: FileFacts, { args: [supervisor] }: Call, project: ProjectFacts | undefined): boolean {
  const [name] = constantsOf(supervisor && definitionOf(file, supervisor));
  const namesOf = (module: string) =>
    startSitesOfModule(module, { project, file }).map(({ given, callback }) => given.name?.constants[0] ?? callback);
  const distributed = hordeSupervisors.flatMap(namesOf);
  if (distributed.includes(name)) return true;
  if (namesOf('DynamicSupervisor').includes(name)) return false;
  const starting = hordeSupervisors.map((module) => `${module}.start_child`);
  // A Horde supervisor whose name is not a constant may be this one.
  return (
    callsTo(file, starting).some(({ args: [other] }) => other && supervisor && sameValue(file, other, supervisor)) ||
    hordeSupervisors.some((module) => startSitesOfModule(module, { project, file }).some(({ given }) => !given.name?.constants[0]))
  );
}

function remotePidMessageFor({ module, name }: Call | Capture, arity: number): string {
  const written = `\`${module}.${name}/${arity}\``;
  if (name === 'terminate_child')
    return `Possibly remote pid: ${written} finds only local children, so the process keeps running. Call the supervisor on \`node(pid)\`.`;
  const instead = name === 'register' ? 'Check `node(pid) == node()` first.' : 'Run it on `node(pid)` with `:erpc.call`.';
  return `Possibly remote pid: ${written} raises for a process on another node. ${instead}`;
}

const lookupEvidence = ({ at }: FlowSource<string>): RelatedPlace => ({ message: 'This call can return a pid of any node.', ...at });

function remotePidEvidenceFor(file: FileFacts, pid: Expr, project: ProjectFacts | undefined): RelatedPlace | undefined {
  const resolver = resolverGetting(file, pid, codeAround(file, project));
  if (resolver) return { message: 'This resolver gets two pids of different nodes.', ...resolver };
  const module = moduleOf(file, pid);
  const broadcast = module && findFunction(module, 'handle_info', 2) && broadcastOf(file, pid, project);
  if (broadcast) return broadcast;
  const registration = module && ownRegistration(file, module);
  if (registration && !registersOnlyData(file, registration.at) && messagesBehind(file, pid).length > 0) {
    return { message: 'Processes on any node can send to the name registered here.', range: registration.at.range };
  }
  return pid.kind === 'field' ? findNodeMembershipCheck(file, pid) : undefined;
}

/**
 * Whether the Horde registration appears only to store data: the module also starts its server under a local name, which callers presumably
 * use.
 */
function registersOnlyData(file: FileFacts, registration: Expr): boolean {
  if (registration.kind !== 'call' || registration.module !== hordeRegistry) return false;
  return callsTo(file, ['GenServer.start_link']).some(
    (start) => moduleOf(file, start) === moduleOf(file, registration) && isLocalName(file, keywordValue(start.args[2], 'name')),
  );
}

/** If the pid comes from a `{tag, pid}` message to `handle_info/2`, finds a cluster-wide broadcast with that tag. */
function broadcastOf(file: FileFacts, pid: Expr, project: ProjectFacts | undefined): RelatedPlace | undefined {
  const [origin] = originsOf(file, pid);
  if (origin?.kind !== 'parameter' || origin.index !== 0 || !origin.clause.def.callback?.endsWith('.handle_info/2')) return undefined;
  const tag = tagOf(origin.clause.clause.patterns[0]);
  if (tag === undefined) return undefined;
  const sent = broadcastFunctions
    .flatMap((name) => codeAround(file, project).gatherCalling(name, broadcastsIn))
    .find(({ tags }) => tags.includes(tag));
  return sent && { message: 'Processes on any node send the pid here.', range: sent.range, path: sent.path };
}

const broadcastsIn = (file: FileFacts) =>
  callsTo(file, broadcastFunctions).map(({ args, callee }) => ({
    tags: args.flatMap((arg) => tagOf(arg) ?? []),
    path: file.path,
    range: callee,
  }));

const broadcastFunctions = functionsWhere(({ does, isEvent }) => does === 'tells all nodes' && !isEvent);

const nodesFieldReadsIn = onceFor((about: FunctionClause | FileFacts, file: FileFacts) =>
  exprsIn(file, about).filter((e): e is Field => e.kind === 'field' && e.name === 'nodes'),
);

/** For `job.pid`, finds a check such as `node() in job.nodes`, which shows that the process may be on another node. */
function findNodeMembershipCheck(file: FileFacts, pid: Field): RelatedPlace | undefined {
  const clause = functionClauseOf(file, pid);
  for (const e of nodesFieldReadsIn(clause ?? file, file)) {
    const test = parentOf(file, e);
    const isTest = (test?.kind === 'binary' && /^(?:not )?in$/.test(test.operator)) || (test?.kind === 'call' && test.name === 'member?');
    if (!isTest || !sameValue(file, e.subject, pid.subject)) continue;
    const asked = test.kind === 'binary' ? test.left : test.args[1];
    if (asked && mayComeFrom(file, asked, 'this-node'))
      return { message: 'This check shows that it can belong to another node.', range: e.range };
  }
  return undefined;
}

/** Whether the project's Horde registries all lack `members`, so that each holds only local processes. */
function areHordeRegistriesLocal(project: ProjectFacts): boolean {
  const alone = startSitesOfModule(hordeRegistry, { project }).map(
    ({ callback, isComplete, given }) => !callback && isComplete && !given.members,
  );
  return alone.length > 0 && alone.every(Boolean) && !joining.some(project.code.mentions);
}
