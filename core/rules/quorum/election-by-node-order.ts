import { namedValuesIn } from '../../analysis/nodes/quorum';
import { runsOnMessage } from '../../analysis/nodes/visible-nodes';
import { inlinedCopiesOf } from '../../analysis/solver/inline';
import { codeAround } from '../../analysis/summaries/project-code';
import { bindingOf, usesOf } from '../../analysis/values/bindings';
import { conditionsOf } from '../../analysis/values/control-dependence';
import { callingClausesOf, definitionOf, dependenciesInFileOf } from '../../analysis/values/data-flow';
import { splitIntoWords } from '../../analysis/values/name-words';
import { comesOnlyFrom } from '../../analysis/values/origins';
import {
  ancestorsOf,
  exprsIn,
  type FileFacts,
  type FunctionClause,
  type FunctionDef,
  functionClauseOf,
  isProcess,
  onceFor,
} from '../../elixir/facts';
import { type Binary, bothOrders, conditionOf, type Expr } from '../../elixir/ir';
import { noteCap } from '../../incremental/caps';
import { nodeListFunctions } from '../../libraries/functions';
import { noEdit, offering } from '../../lint/edits/attempt';
import type { Rule } from '../../lint/rule';
import { isOneOf } from '../../text/one-of';
import { contains, type Range } from '../../text/positions';
import { isLeaderName, isThisNode, leaderRolePattern, mentionsLeaderRole } from './analysis/claims';
import { firstNodeBranch, matchRanksFirstTest, type NodePick, nodePickAmongDependencies, traceToNodePick } from './analysis/election';
import { loopbackClusterOf } from './analysis/electorate';
import { type GuardScope, guardOfValue } from './analysis/guards';
import { gatesOnlyLogging, gatesWork, picksByName, storedPicksIn } from './analysis/roles';
import { memberRemovalNames } from './analysis/shrinking-members';
import { stateVariableNamesOf, type Write, writesIn } from './analysis/state-writes';
import { takeoverPathsIn } from './analysis/takeovers';
import { firstNodeSuggestions, leaderNameSuggestions, pickedValueSuggestions } from './edits/node-order';

/** The maximum number of comparisons judged per function, since each one is followed to all of the function's callers. */
const maxComparisonsPerFunction = 25;

export default {
  id: 'election-by-node-order',
  summary: 'The leader is picked as the first of the visible nodes.',
  category: 'partition-tolerance',
  designKind: 'leader',
  severity: 'warning',
  hasSuggestions: true,
  whyNoEdit: 'The edit needs a plain function, or a `GenServer` that runs once on every node and whose role a timer can clear.',
  reportsAtOrigin: true,
  triggers: {
    calls: [...nodeListFunctions, 'Node.ping'],
    // Trigger on names too, because the node list may come from another module.
    words: ['leader', 'leader?', 'is_leader', 'is_leader?', 'leader_node', 'master?', 'primary?', 'coordinator?'],
    parts: [
      'connected_nodes',
      'visible_nodes',
      'alive_nodes',
      'live_nodes',
      'online_nodes',
      'reachable_nodes',
      'available_nodes',
      'nodedown',
      ...memberRemovalNames,
    ],
  },

  *check(file, { project }) {
    const scope = { file, code: codeAround(file, project) };
    const reported = new Set<number>();
    const counts = new Map<FunctionDef | undefined, number>();
    for (const e of file.exprs) {
      const pick =
        (e.kind === 'binary' ? comparedPick(scope, e) : firstNodeBranch(file, e, scope.code)) ?? matchRanksFirstTest(file, e, scope.code);
      if (!pick) continue;
      const range = e.kind === 'binary' ? e.range : pick.at.range;
      reported.add(pick.at.id).add(pick.collection.id);
      const def = functionClauseOf(file, e)?.def;
      const count = (counts.get(def) ?? 0) + 1;
      counts.set(def, count);
      if (count > maxComparisonsPerFunction) noteCap(`it checks only the first ${maxComparisonsPerFunction} comparisons of a function`);
      if (count > maxComparisonsPerFunction || decidesTakeover(file, e)) continue;
      const leads = isInLeadershipCode(file, e) || (runsOnMessage(file, e, 'nodedown') && picksByName(file, pick) && gatesWork(file, e));
      yield {
        range,
        cause: `${pick.at.id}`,
        silencedBy: guardOfValue(scope, e.kind === 'case' ? e.subject : e) ?? loopbackClusterOf(project),
        message,
        ...((!leads || picksNodeupHandler(file, e)) && { severity: 'info' }),
        ...relatedNodeListOf(pick, range),
        ...offering(() => {
          if (picksNodeupHandler(file, e))
            return noEdit('This picks who handles a joining node, and a cluster that is still forming has no majority.', e);
          // A check in this comparison would leave the stored name, and its other comparisons, without one.
          const isStored = storedPicksIn(scope).some(
            (each) => each.pick.at === pick.at && each.test !== e && each.test.kind === 'binary' && !comparedPick(scope, each.test),
          );
          return isStored ? leaderNameSuggestions(file, pick, project) : firstNodeSuggestions(file, e, pick, project);
        }),
      };
    }
    const named = [...namedValuesIn(file, isLeaderName), ...positionalLeaderWrites(file)];
    const stored = storedPicksIn(scope).filter(
      ({ pick, test }) =>
        !reported.has(pick.at.id) && !gatesOnlyLogging(file, test) && !decidesTakeover(file, test) && !guardOfValue(scope, test),
    );
    for (const value of [...named.flatMap((each) => inlinedCopiesOf(file, each.value)), ...stored.map(({ pick }) => pick.at)]) {
      const pick = nodePickAmongDependencies(file, value, scope.code);
      if (!pick || reported.has(pick.at.id) || reported.has(pick.collection.id)) continue;
      reported.add(pick.at.id);
      const test = stored.find((each) => each.pick.collection === pick.collection)?.test;
      yield {
        range: pick.at.range,
        message,
        // Only `info` if nothing but the value's name suggests that it is a leader.
        ...(test ? { related: [{ message: 'Each node checks here whether it was picked.', range: test.range }] } : { severity: 'info' }),
        silencedBy: guardOfValue(scope, value) ?? loopbackClusterOf(project),
        ...offering(() => pickedValueSuggestions(file, value, pick, project)),
      };
    }
  },
} satisfies Rule;

const message =
  'Leader picked from the visible nodes: each side of a partition picks its own. Require replies from a majority of all nodes, or use consensus.';

/** Whether `e` controls a takeover. `election-without-quorum` reports those, with the same suggestions. */
const decidesTakeover = (file: FileFacts, e: Expr): boolean =>
  takeoverPathsIn(file).some(({ path }) =>
    path.some((site) =>
      conditionsOf(file, site).some(([condition]) => dependenciesInFileOf(file, condition).includes(conditionOf(e) ?? e)),
    ),
  );

/** Returns writes of a whole state, or of a tuple item in it, that callbacks bind to a name like `leader`. */
const positionalLeaderWrites = (file: FileFacts): readonly Write[] =>
  file.modules
    .filter((module) => isProcess(module) && exprsIn(file, module).some((e) => e.kind === 'variable' && isLeaderName(e.name)))
    .flatMap((module) =>
      writesIn(module, file).filter(
        ({ place }) => isOneOf(place.kind, 'whole', 'item') && stateVariableNamesOf(module, place).some(isLeaderName),
      ),
    );

/** Returns the node pick that `e` compares with `node()` or `self()`. */
function comparedPick({ file, code }: GuardScope, e: Binary): NodePick | undefined {
  if (!/^[!=]==?$/.test(e.operator) || [e.left, e.right].some(({ kind }) => isOneOf(kind, 'atom', 'integer', 'string', 'list')))
    return undefined;
  for (const [one, other] of bothOrders(e)) {
    if (testsProcessLocation(file, other)) continue;
    if (isThisNode(file, one) || comesOnlyFrom(file, one, 'self')) return traceToNodePick(file, other, code);
  }
  return undefined;
}

/** Matches `node(pid)` where `pid` has other uses. Comparing that with `node()` tests where the process runs, not who leads. */
function testsProcessLocation(file: FileFacts, e: Expr): boolean {
  const value = definitionOf(file, e);
  const pid = value.kind === 'call' && value.name === 'node' ? value.args[0] : undefined;
  const binding = bindingOf(file, pid);
  return binding !== undefined && usesOf(file, binding).length > 1;
}

/** Whether the enclosing function, its module or a caller mentions a leader role or an election. */
function isInLeadershipCode(file: FileFacts, e: Expr): boolean {
  const own = functionClauseOf(file, e);
  return own !== undefined && [own, ...callingClausesOf(file, own.def)].some(mentionsLeaderOrElection);
}

/**
 * Whether `e` is in a closure that runs on `:nodeup` but not on `:nodedown`. It then picks who handles a joining node, and causes no
 * failover.
 */
const picksNodeupHandler = (file: FileFacts, e: Expr): boolean =>
  [...ancestorsOf(file, e)].some(({ kind }) => kind === 'fn') && runsOnMessage(file, e, 'nodeup') && !runsOnMessage(file, e, 'nodedown');

const mentionsLeaderOrElection = onceFor(
  ({ def, clause }: FunctionClause) =>
    mentionsLeaderRole(clause) ||
    splitIntoWords(`${def.module.name} ${def.name}`).some((word) => leaderRolePattern.test(word) || /^elect/.test(word)),
);

function relatedNodeListOf(pick: NodePick, at: Range) {
  const { range } = pick.collection;
  return contains(at, range) ? {} : { related: [{ message: 'This lists only the nodes that are currently visible.', range }] };
}
