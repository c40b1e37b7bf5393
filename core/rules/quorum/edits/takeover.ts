/**
 * Suggestions that make a takeover safe: require a majority of the configured nodes, elect only one of them, and step down without the
 * majority.
 */

import { conditionsOf, enclosingConjunctsOf } from '../../../analysis/values/control-dependence';
import { callingClausesOf, dependenciesInFileOf, exprsRunBy, resultsOf } from '../../../analysis/values/data-flow';
import { wordsOfExprs } from '../../../analysis/values/name-words';
import { mayComeFrom } from '../../../analysis/values/origins';
import {
  exprsIn,
  type FileFacts,
  type FunctionClause,
  firstFound,
  functionClauseOf,
  type ModuleDef,
  moduleOf,
} from '../../../elixir/facts';
import { bothOrders, calledName, children, containsKind, descendants, type Expr, isAtom, statementsOf } from '../../../elixir/ir';
import { type Attempt, isReason, noEdit } from '../../../lint/edits/attempt';
import { insertAt } from '../../../lint/edits/basic';
import { codeOf, elixir, endOfLastLine, indented, replaceCode } from '../../../lint/edits/code';
import { addFunction } from '../../../lint/edits/definitions';
import { freshName } from '../../../lint/edits/names';
import type { NoEditReason, Suggestion } from '../../../lint/rule';
import type { ProjectFacts } from '../../../project/project';
import { contains, indentationAt, type TextEdit } from '../../../text/positions';
import { isThisNode, leadershipClaimsIn } from '../analysis/claims';
import { electsAmongSubset, otherArbiterIn, runsOnEachNode } from '../analysis/electorate';
import { otherConditionOf } from '../analysis/eligibility';
import type { QuorumGuardedClaim } from '../analysis/step-downs';
import {
  bodyAround,
  isOrderComparisonWithSelf,
  runsInServer,
  siteLeadingToClaim,
  type Takeover,
  takeoversIn,
  timersFor,
} from '../analysis/takeovers';
import { isPeriodic, timerMessageOf } from './check-timer';
import {
  type ClusterSize,
  electorateSizeAt,
  generateQuorumCheck,
  labelWithCaveats,
  probeDelayCaveat,
  suggestWithClusterSize,
} from './cluster-size';
import { generateElection } from './elected-node';
import { lastDecisionSite, promotionStatementsAt, workStartedBy } from './promotion';
import { ownStepDownCallCode, stepDownOf } from './step-down';
import { bindStateEdits, fallbackOf, resolveResultExpr } from './takeover-fallback';

type Project = ProjectFacts | undefined;
type Takeovers = readonly [Takeover, ...Takeover[]];

/**
 * Returns the suggestion that elects one node and steps down. A plain function, which has no place for a step-down, gets a guard instead.
 * A majority alone is never offered: after a crash, every survivor has one.
 */
export function takeoverSuggestions(file: FileFacts, takeover: Takeover, project: Project): Attempt {
  const clause = functionClauseOf(file, takeover.site);
  const size = electorateSizeAt(file, takeover.site, project);
  if (isReason(size)) return size;
  if (!clause) return [];
  const takeovers = withSiblingTakeovers(file, takeover);
  const unguarded = unguardedClaimBeside(file, takeovers);
  if (unguarded) return noEdit('This branch also makes the node the leader, and would still do so without a majority.', unguarded);
  if (size.isLocal && takeovers[1]) return noEdit('This second takeover may not have the cluster size in scope.', takeovers[1].site);
  const [, ...others] = takeovers;
  const inner = { ...takeover, site: lastDecisionSite(file, takeover.site, takeover.claim) };
  // Takeovers that reach the same inner site share its quorum check.
  const apart = others.filter(({ site, claim }) => lastDecisionSite(file, site, claim) !== inner.site);
  const [whole = []] = [
    inner.site === takeover.site || size.isLocal ? [] : electionSuggestions(file, clause, [inner, ...apart], project),
    electionSuggestions(file, clause, takeovers, project),
  ].filter(({ length }) => length > 0);
  if (whole.length > 0) return whole;
  if (takeovers.some(({ site }) => runsInServer(file, site))) return whyNoElection(file, clause, takeovers) ?? [];
  const isDecided = ({ site }: Takeover) => isDecidedByRank(file, site) || isDecidedByGlobalName(file, site, clause.def.module, project);
  if (takeovers.every(isDecided)) return quorumGuardSuggestions(file, clause, takeovers, size, false);
  const mayBreakTie = !rankingIn(file, takeovers) && mayElectByNodeName(file, clause.def.module, project);
  return mayBreakTie && !takeovers.some((each) => otherConditionOf(file, each))
    ? quorumGuardSuggestions(file, clause, takeovers, size, true)
    : (whyNoElection(file, clause, takeovers) ?? []);
}

/** Says what keeps the edit from electing by node name. `quorum` is the module's own check. */
function whyNoElection(file: FileFacts, { def }: FunctionClause, takeovers: Takeovers, quorum?: Expr): NoEditReason | undefined {
  const { module } = def;
  const arbiter = otherArbiterIn(file, module);
  if (arbiter) return noEdit('This also decides who leads, and an election by node name could disagree with it.', arbiter);
  const condition = firstFound(takeovers, (each) => otherConditionOf(file, each, quorum));
  if (condition) return noEdit('The elected node may fail this condition, and then no node would lead.', condition);
  const [{ site, claim }] = takeovers;
  const rank = rankingIn(file, takeovers);
  if (rank && (takeovers.length > 1 || !runsInServer(file, site) || hasLeaderTimeout(file, takeovers[0])))
    return noEdit('The nodes already rank themselves here, and a second election could disagree.', rank);
  if (!runsInServer(file, site) || ownStepDownCallCode(file, module)) return undefined;
  const work = workStartedBy(
    file,
    module,
    new Set(
      exprsRunBy(
        file,
        [site, claim].flatMap((e) => promotionStatementsAt(file, e)),
      ),
    ),
  );
  return work && noEdit('This may start work, and the module has no function that stops it when the leader steps down.', work);
}

/** Finds a branch beside a takeover that also makes this node the leader, and would do so without a majority. */
function unguardedClaimBeside(file: FileFacts, takeovers: Takeovers): Expr | undefined {
  const around = takeovers.map(({ site }) => bodyAround(file, site));
  const isIn = (part: Expr | undefined, claim: Expr): boolean => part !== undefined && contains(part.range, claim.range);
  return leadershipClaimsIn(file).find(
    (claim) => around.some(({ branch }) => isIn(branch, claim)) && !around.some(({ body }) => isIn(body, claim)),
  );
}

/** Whether an edit may elect by node name: every node is a candidate, and nothing else decides who leads. */
const mayElectByNodeName = (file: FileFacts, module: ModuleDef, project: Project, isKnown?: (e: Expr) => boolean): boolean =>
  runsOnEachNode(file, module, project) && !otherArbiterIn(file, module, isKnown) && !electsAmongSubset(file, module, project);

/** Whether the takeover registers a `:global` name, which picks one of the connected nodes, and nothing else has a say. */
const isDecidedByGlobalName = (file: FileFacts, site: Expr, module: ModuleDef, project: Project): boolean =>
  exprsRunBy(file, [site]).some((e) => calledName(e) === ':global.register_name') &&
  mayElectByNodeName(file, module, project, (e) => /^:global\.(?:whereis|register)_name$/.test(calledName(e)));

/** Returns the takeover followed by the module's other ones. They form one election, so each needs the check. */
function withSiblingTakeovers(file: FileFacts, takeover: Takeover): Takeovers {
  const all = [takeover, ...takeoversIn(file).filter(({ site }) => moduleOf(file, site) === moduleOf(file, takeover.site))];
  const bodies = all.map(({ site }) => bodyAround(file, site).body);
  return [takeover, ...all.filter((_, at) => at > 0 && bodies.indexOf(bodies[at] as Expr) === at)];
}

/** Suggests a step-down for a takeover that already has a quorum check. */
export function stepDownSuggestions(file: FileFacts, [gate]: readonly QuorumGuardedClaim[], project: Project): Attempt {
  if (!gate) return [];
  const { check, claim } = gate;
  if (claim.kind === 'pair') return [];
  const own = functionClauseOf(file, check);
  const site = own && siteLeadingToClaim(file, own.clause, claim);
  if (!own || !site) return [];
  // Skip takeovers that call the function with the quorum check, as it covers them too.
  const [, ...others] = withSiblingTakeovers(file, { claim, site, reason: check });
  const isCaller = (other: Takeover): boolean => exprsRunBy(file, [other.site]).includes(site);
  const { reason = check } = takeoversIn(file).find((other) => other.claim === claim) ?? {};
  const takeovers: Takeovers = [{ claim, site, reason }, ...others.filter((other) => !isCaller(other))];
  const size = electorateSizeAt(file, site, project);
  if (isReason(size)) return size;
  const suggestions = electionSuggestions(file, own, takeovers, project, check);
  return suggestions.length > 0 ? suggestions : (whyNoElection(file, own, takeovers, check) ?? []);
}

/** Finds where a function with a takeover already singles out this node: by order, or by comparing it with a chosen one. */
function rankingIn(file: FileFacts, takeovers: Takeovers): Expr | undefined {
  const clauses = takeovers.flatMap(({ site }) => functionClauseOf(file, site)?.clause ?? []);
  return exprsRunBy(file, clauses).find((e) => singlesOutThisNode(file, e));
}

function singlesOutThisNode(file: FileFacts, e: Expr): boolean {
  if (e.kind !== 'binary' || !/^===?$/.test(e.operator)) return isOrderComparisonWithSelf(file, e);
  return bothOrders(e).some(([own, other]) => isThisNode(file, own) && !wordsOfExprs(other).has('leader'));
}

/** Whether the conditions of `site` let only one of the connected nodes through. An equality counts only where it is known to hold. */
const isDecidedByRank = (file: FileFacts, site: Expr): boolean =>
  enclosingConjunctsOf(file, site).some((e) => singlesOutThisNode(file, resolveResultExpr(file, e))) ||
  conditionsOf(file, site).some(([condition]) => dependenciesInFileOf(file, condition).some((e) => isOrderComparisonWithSelf(file, e)));

/** Returns the module's own candidate list: `nodes` in `Enum.filter(nodes, &(&1 > node()))`. Other connected nodes have no vote. */
function ownCandidateListOf(file: FileFacts, clause: FunctionClause, site: Expr): Expr | undefined {
  for (const e of exprsIn(file, clause)) {
    const [list, test] = e.kind === 'call' && e.module === 'Enum' && e.range.end <= site.range.start ? e.args : [];
    const [only] = test?.kind === 'fn' ? test.clauses : [];
    if (!list || only?.body.kind !== 'binary' || !isOrderComparisonWithSelf(file, only.body)) continue;
    const holdsNames = only.patterns.every(({ kind }) => kind === 'variable') && children(only.body).every(({ kind }) => kind !== 'field');
    if (holdsNames && !mayComeFrom(file, list, 'nodes')) return list;
  }
  return undefined;
}

/** Whether a `handle_call/3` runs the election. Its callers may rely on always getting a leader. */
const runsInHandleCall = (file: FileFacts, { def }: FunctionClause): boolean =>
  def.name === 'handle_call' || callingClausesOf(file, def).some((caller) => caller.def.name === 'handle_call');

/** Whether the module has its own timeout for a silent leader. The distribution can take a minute to drop that node. */
function hasLeaderTimeout(file: FileFacts, { reason }: Takeover): boolean {
  const own = functionClauseOf(file, reason);
  if (!own) return false;
  const { clause } = own;
  const words = [...wordsOfExprs(...clause.patterns, ...dependenciesInFileOf(file, reason))];
  if (containsKind(clause, 'try') || words.some((word) => /^(?:nodedown|failures|e?rpc|call)$/.test(word))) return false;
  const waits =
    (clause.patterns[0] === reason && timersFor(file, own, reason).length > 0) ||
    [...descendants(clause)].some((e) => e.kind === 'receive' && e.after);
  return waits || words.some((word) => /^(?:timeout|heartbeats?|beat|hb|seen|heard|contact|missed|misses|time)$/.test(word));
}

/** Suggests a quorum check around the takeover, without a step-down. `breaksTie` also picks the node, where the code does not. */
function quorumGuardSuggestions(
  file: FileFacts,
  clause: FunctionClause,
  takeovers: Takeovers,
  size: ClusterSize,
  breaksTie: boolean,
): readonly Suggestion[] {
  const [{ site }] = takeovers;
  const list = breaksTie || takeovers.length > 1 ? undefined : ownCandidateListOf(file, clause, site);
  const needsNodes = breaksTie || list !== undefined;
  const quorum = generateQuorumCheck(file, site, size, { takesNodes: needsNodes });
  const name = freshName(file, site, 'may_lead?');
  const parameters = [list && 'candidates', size.isLocal && 'cluster_size'].filter(Boolean).join(', ');
  const args = [list && codeOf(file, list.range), size.isLocal && size.code].filter(Boolean).join(', ');
  const decision = elixir`
    defp ${parameters ? `${name}(${parameters})` : name} do
      nodes = ${list ? `Enum.filter(${quorum.reachable}, &(&1 == node() or &1 in candidates))` : quorum.reachable}
      ${quorum.call('nodes', 'cluster_size')}${breaksTie ? ' and node() == Enum.min(nodes)' : ''}
    end`;
  const call = needsNodes ? `${name}(${args})` : quorum.call();
  const comment = `# Only one side of a partition has a majority${breaksTie ? ', and only its lowest node takes over' : ''}.`;
  return suggestWithClusterSize(
    size,
    labelWithCaveats(
      breaksTie ? 'Require a majority and let only its lowest node take over' : 'Require a majority to take over',
      'A cut-off leader still leads beside its successor: make it step down without a majority (`leader-never-steps-down`).',
      'Needs three nodes or more. Call this repeatedly on every node: a refused takeover is not retried.',
      probeDelayCaveat,
    ),
    ...takeovers.flatMap((each) => guardTakeoverEdits(file, each.site, call)),
    addFunction(file, site, `${comment}\n${needsNodes ? `${decision}\n\n` : ''}${quorum.definition}`),
  );
}

/**
 * Suggests a quorum check around the takeover, plus a periodic election that updates the role. `existing` is the module's own quorum check.
 */
function electionSuggestions(
  file: FileFacts,
  clause: FunctionClause,
  takeovers: Takeovers,
  project: Project,
  existing?: Expr,
): readonly Suggestion[] {
  const [takeover, ...others] = takeovers;
  const { module } = clause.def;
  const hasTimeout = takeovers.some((each) => hasLeaderTimeout(file, each));
  // Do not add a second election if the nodes already rank themselves: the two could disagree.
  const hasProtocol = rankingIn(file, takeovers) && (hasTimeout || others.length > 0);
  if (hasProtocol || !mayElectByNodeName(file, module, project)) return [];
  if (takeovers.some((each) => otherConditionOf(file, each, existing))) return [];
  const size = electorateSizeAt(file, takeover.site, project);
  const election = !isReason(size) && generateElection(file, module, takeover.site, size, hasTimeout);
  const stepDown = election && stepDownOf(file, module, takeover, election, hasTimeout);
  if (!stepDown || !election) return [];
  const condition = `${election.leader} == node()`;
  return suggestWithClusterSize(
    size,
    labelWithCaveats(
      existing ? 'Step down without a majority, and elect again' : 'Require a majority, and step down without one',
      'Needs OTP 23, and three nodes or more. A new leader waits three seconds.',
      'Run this on every node. A leader that is blocked, as by a send on a full link, steps down late.',
      runsInHandleCall(file, clause) && 'Callers must wait for a leader, also at boot.',
    ),
    ...guardTakeoverEdits(file, takeover.site, condition, stepDown.promotion),
    ...others.flatMap(({ site }) => guardTakeoverEdits(file, site, condition)),
    ...stepDown.edits,
    addFunction(file, takeover.site, election.definitions),
  );
}

/** The edits that let the takeover run only if `condition` holds. `change` is an edit to the takeover's statements. */
function guardTakeoverEdits(file: FileFacts, site: Expr, condition: string, change?: TextEdit): readonly (TextEdit | undefined)[] {
  const clause = functionClauseOf(file, site);
  const { branch, body } = bodyAround(file, site);
  if (!clause) return [undefined];
  // A timer that fires once has to be started again.
  const waitsAgain = handlesOneShotTimer(file, clause, site);
  if (branch?.kind === 'if' && !branch.unless && body === branch.consequent && isNoOpBranch(branch.alternative) && !waitsAgain) {
    return [appendCondition(file, branch.condition, condition), ...(change ? [replaceCode(file, change.range, change.newText)] : [])];
  }
  // Keep leading assignments outside the new `if`, so that they also run without a takeover.
  const all = statementsOf(body);
  const start = promotionStatementsAt(file, site).find(
    (e) => change || e.kind !== 'match' || exprsRunBy(file, [e]).some((run) => run === site || leadershipClaimsIn(file).includes(run)),
  );
  const statements = all.slice(start ? all.indexOf(start) : 0);
  const [first, last] = [statements[0], statements.at(-1)];
  const fallback = first && fallbackOf(file, clause, statements, branch, all);
  if (!first || !last || fallback === undefined) return [undefined];
  const isOnOwnLine =
    file.text.slice(first.range.start - indentationAt(file.text, first.range.start).length, first.range.start).trim() === '';
  const range = { start: first.range.start, end: isOnOwnLine ? endOfLastLine(file, last.range) : last.range.end };
  const otherwise = fallback && `else\n  ${indented(fallback, '  ')}`;
  const guarded = elixir`
    if ${condition} do
      ${change?.newText ?? codeOf(file, range)}`;
  return [...bindStateEdits(clause, fallback), replaceCode(file, range, [guarded, otherwise, 'end'].filter(Boolean).join('\n'))];
}

/** Whether the branch is absent or just returns a value, so that it also suits a node that fails the quorum check. */
const isNoOpBranch = (branch: Expr | undefined): boolean =>
  !branch || (statementsOf(branch).length === 1 && resultsOf(branch).every((end) => !containsKind(end, 'call', 'map')));

const handlesOneShotTimer = (file: FileFacts, { def, clause }: FunctionClause, site: Expr): boolean =>
  def.name === 'handle_info' &&
  (isAtom(clause.patterns[0], 'timeout') || (timerMessageOf(file, site) !== undefined && !isPeriodic(file, site)));

/** Appends `and condition` to `e`, or `&& condition` if `e` may not be a boolean. */
function appendCondition(file: FileFacts, e: Expr, condition: string): TextEdit {
  const isBoolean = (part: Expr): boolean =>
    part.kind === 'binary' ? !/^(?:&&|\|\|)$/.test(part.operator) : part.kind === 'unary' || ('name' in part && /^is_|\?$/.test(part.name));
  const addition = ` ${isBoolean(e) ? 'and' : '&&'} ${condition}`;
  const bindsLooser = e.kind === 'match' || (e.kind === 'binary' && /^(?:or|\|\|)$/.test(e.operator));
  return bindsLooser || (e.kind === 'call' && !e.parens && e.args.length > (e.piped ? 1 : 0))
    ? replaceCode(file, e.range, `(${codeOf(file, e.range)})${addition}`)
    : insertAt(e.range.end, addition);
}
