import { enclosingRunnersOf } from '../../analysis/calls/call-graph';
import { calleeOf, lookUpDefinitionData, perFunction } from '../../analysis/summaries/descriptions';
import { iteratedCollectionOf } from '../../analysis/values/bindings';
import {
  branchesAround,
  calledFunction,
  directDefinitionsOf,
  inputsOf,
  reachedFrom,
  resultsOfFunction,
} from '../../analysis/values/data-flow';
import { timerFunctions } from '../../analysis/values/known-functions';
import { type Origin, originsOf } from '../../analysis/values/origins';
import { isErrorPattern, listGivenTo } from '../../analysis/values/result-branches';
import { atomsIn, exprsIn, type FileFacts, type ModuleDef, moduleOf, ownCallsTo, parentOf } from '../../elixir/facts';
import { arrowValuesOf, type Call, type Clause, calledName, conditionOf, descendants, type Expr, tagOf } from '../../elixir/ir';
import { serviceClientModules } from '../../libraries/functions';
import { noEdit, offering } from '../../lint/edits/attempt';
import type { Finding, Rule } from '../../lint/rule';
import type { ProjectFacts } from '../../project/project';
import { connectAllSuggestions, rescheduleSuggestions } from './edits/strategy';

const connectCalls = ['Cluster.Strategy.connect_nodes/4', '?.connect_nodes/4', 'Node.connect/1', ':net_kernel.connect_node/1'];

export default {
  id: 'libcluster-strategy-gives-up',
  summary: 'A custom cluster strategy leaves nodes disconnected after a lost connection or one failed discovery.',
  category: 'partition-tolerance',
  severity: 'warning',
  hasSuggestions: true,
  whyNoEdit: 'The edit needs the list of all discovered nodes in the function that connects to them.',
  triggers: { words: ['connect_nodes', 'connect', 'connect_node'], pattern: /\bNode\b|connect_node|Cluster/ },

  *check(file, { project }) {
    for (const module of file.modules) {
      if (!atomsIn(module, file).has('nodedown')) yield* checkConnectsOnlyNewNodes(file, module);
      if (!isStrategy(file, module)) continue;
      yield* checkUnhandledDiscoveryErrors(file, module, project);
      yield* checkPollStopsOnFailure(file, module);
    }
  },
} satisfies Rule;

function isStrategy(file: FileFacts, module: ModuleDef): boolean {
  if (module.uses.some((use) => use.module === 'Cluster.Strategy') || module.behaviours.includes('Cluster.Strategy')) return true;
  return ownCallsTo(file, connectCalls.slice(0, 2), module).length > 0;
}

// --- strategies that connect only to newly discovered nodes

function* checkConnectsOnlyNewNodes(file: FileFacts, module: ModuleDef): Iterable<Finding> {
  const message =
    'No reconnect: only newly discovered nodes are connected, so a known node stays disconnected after a netsplit. Connect to all discovered nodes on each poll.';
  const captures = exprsIn(file, module).filter((e) => e.kind === 'capture' && connectCalls.includes(`${calledName(e)}/1`));
  for (const use of [...ownCallsTo(file, connectCalls, module), ...captures]) {
    const nodes = use.kind === 'call' ? (iteratedCollectionOf(file, use.args.at(-1)) ?? use.args.at(-1)) : listGivenTo(file, use);
    if (!nodes || moduleOf(file, use) !== module || !holdsOnlyNewNodes(file, nodes)) continue;
    yield { range: use.kind === 'call' ? use.callee : use.range, message, ...offering(() => connectAllSuggestions(file, nodes)) };
  }
}

/** Whether `nodes` is the discovered nodes minus those that the process remembers. */
function holdsOnlyNewNodes(file: FileFacts, nodes: Expr): boolean {
  const parts = [...reachedFrom([nodes], (at) => (at.kind === 'call' ? sourceCollectionsOf(at) : inputsOf(file, at)))];
  const known = parts.flatMap((at) => subtrahendOf(at) ?? []).flatMap((at) => originsOf(file, at));
  // A list that also depends on the currently connected nodes can include lost ones.
  const asks = parts.some(
    (at) => at.kind === 'call' && /^(?:Node\.list|:erlang\.nodes|:net_kernel\.\w+|Kernel\.apply)$/.test(calledName(at)),
  );
  return !asks && !known.some(({ kind }) => kind === 'nodes') && known.some(mayBeProcessState);
}

/** Whether the origin may be process state: a field, part of a parameter, or a callback's parameter. */
const mayBeProcessState = (origin: Origin): boolean =>
  origin.kind === 'field' || (origin.kind === 'parameter' && (origin.path.length > 0 || origin.clause.def.callback !== undefined));

/** Returns the arguments that supply the items of a collection function's result. */
function sourceCollectionsOf({ module, name, args }: Call): readonly Expr[] {
  if (!/^(?:Enum|MapSet|List|Stream)$/.test(module ?? '')) return [];
  return name === 'union' || name === 'concat' ? args : args.slice(name === 'reduce' ? 1 : 0, name === 'reduce' ? 2 : 1);
}

/** Returns the `known` in `found -- known` or `MapSet.difference(found, known)`. */
function subtrahendOf(e: Expr): Expr | undefined {
  if (e.kind === 'binary') return e.operator === '--' ? e.right : undefined;
  return e.kind === 'call' && e.module === 'MapSet' && e.name === 'difference' ? e.args[1] : undefined;
}

// --- strategies that crash when the discovery service fails

function* checkUnhandledDiscoveryErrors(file: FileFacts, module: ModuleDef, project: ProjectFacts | undefined): Iterable<Finding> {
  for (const call of exprsIn(file, module)) {
    if (call.kind !== 'call' || moduleOf(file, call) !== module || enclosingRunnersOf(file, call).includes('rescue')) continue;
    const isBang = serviceClientModules.includes(call.module ?? '') && call.name.endsWith('!');
    if (!isBang && !(isAssertedOk(file, call) && mayFail(file, call, project))) continue;
    yield {
      range: call.callee,
      message:
        'Unhandled discovery error: it crashes the strategy, and repeated crashes stop `Cluster.Supervisor`. Log the error and retry on the next poll.',
      whyNoEdit: () => noEdit('Only you know which nodes to keep while the discovery fails.'),
    };
  }
}

/** Matches `{:ok, …} = call`. */
function isAssertedOk(file: FileFacts, call: Call): boolean {
  const parent = parentOf(file, call);
  if (parent?.kind !== 'match' || parent.value !== call || parentOf(file, parent)?.kind === 'with') return false;
  return tagOf(parent.pattern) === 'ok';
}

/** Whether the call goes to an external service, or to a function that can return `{:error, …}`. */
function mayFail(file: FileFacts, call: Call, project: ProjectFacts | undefined): boolean {
  return (
    serviceClientModules.includes(call.module ?? '') ||
    lookUpDefinitionData(file, project?.code, calleeOf(call), returnsErrorByFunction) === true
  );
}

const returnsErrorByFunction = (file: FileFacts) => perFunction(file, (def) => resultsOfFunction(def).some(isErrorPattern));

// --- strategies that poll again only after a success

function* checkPollStopsOnFailure(file: FileFacts, module: ModuleDef): Iterable<Finding> {
  const seen = new Set<Expr>();
  for (const call of exprsIn(file, module)) {
    if (call.kind !== 'call' || moduleOf(file, call) !== module || !schedulesPoll(file, call)) continue;
    for (const { branch, within } of branchesAround(file, call)) {
      const failed = failedBranch(branch, within);
      if (!failed || [...descendants(failed.body)].some((e) => mayResumePolling(file, e))) continue;
      const at = branch.kind === 'with' ? arrowValuesOf(branch)[0] : conditionOf(branch);
      if (!at || seen.has(at)) continue;
      seen.add(at);
      yield {
        range: at.kind === 'call' ? at.callee : at.range,
        message:
          'Node discovery stops after one failure: no next poll is scheduled, so lost nodes never reconnect. Schedule the next poll in every branch.',
        related: [{ message: 'The next poll is scheduled only here.', range: call.callee }],
        ...offering(() => rescheduleSuggestions(file, call, failed)),
      };
      break;
    }
  }
}

const isTimerCall = (e: Expr): boolean => e.kind === 'call' && timerFunctions.includes(calledName(e));

/** Whether the call starts a timer, directly or through a local wrapper. */
const schedulesPoll = (file: FileFacts, call: Call): boolean => isTimerCall(call) || directDefinitionsOf(file, call).some(isTimerCall);

/** Returns the error clause of the `case` or `with` whose success branch is `within`. */
function failedBranch(branch: Expr, within: Expr): Clause | undefined {
  const others = branch.kind === 'case' ? branch.clauses : branch.kind === 'with' && within === branch.body ? branch.otherwise : [];
  return others.find((other) => other !== within && other.patterns.some(isErrorPattern));
}

/** Whether `e` may lead to another poll or a restart: a message, a timeout, `{:continue, …}`, a stop or crash, or a local call. */
function mayResumePolling(file: FileFacts, e: Expr): boolean {
  if (e.kind === 'atom') return e.value === 'stop';
  if (e.kind === 'tuple') return e.items.length === 3 && tagOf(e) === 'noreply';
  if (e.kind !== 'call') return false;
  return /^(?:send|send_after|raise|exit|throw|reraise)$/.test(e.name) || calledFunction(file, e) !== undefined;
}
