/** Finds takeovers: leadership claims made because the leader seems to be gone, or because no higher-ranked node is visible. */

import { callPathsTo, someCallPath } from '../../../analysis/solver/call-paths';
import { patternIds } from '../../../analysis/summaries/field-writes';
import { bindingOf, pathInPatternOf } from '../../../analysis/values/bindings';
import { enclosingConjunctsOf, stepsMatchedBefore } from '../../../analysis/values/control-dependence';
import {
  branchesAround,
  clausesCalledBy,
  definitionOf,
  dependenciesInFileOf,
  dependenciesOf,
  directDefinitionsOf,
  exprsRunBy,
  localCallsOf,
  resultsOf,
} from '../../../analysis/values/data-flow';
import { timerFunctions } from '../../../analysis/values/known-functions';
import { hasWord, splitIntoWords, wordsOfExprs } from '../../../analysis/values/name-words';
import { mayComeFrom } from '../../../analysis/values/origins';
import {
  callsTo,
  exprsIn,
  type FileFacts,
  type FunctionClause,
  firstFound,
  functionClauseOf,
  groupBy,
  onceFor,
  parentOf,
} from '../../../elixir/facts';
import {
  atomOrTagOf,
  type Binary,
  bothOrders,
  type Call,
  type Clause,
  callsBelow,
  containsKind,
  descendants,
  type Expr,
  isAtom,
  isEmptyList,
  isVariable,
  tagOf,
  tupleItems,
} from '../../../elixir/ir';
import { firstUpTo, noteDepth } from '../../../incremental/caps';
import { hasAnyEffect } from '../../../libraries/functions';
import { isOneOf } from '../../../text/one-of';
import {
  assignsLeaderRole,
  isLeaderName,
  isLeadershipClaim,
  isThisNode,
  leaderRolePattern,
  leadershipClaimsIn,
  mentionsLeaderRole,
} from './claims';
import { fieldsSetBy } from './state-writes';

export interface Takeover {
  readonly claim: Expr;
  /** The claim, or the call that leads to it, in the function that holds the reason. */
  readonly site: Expr;
  /** The condition, pattern or message that indicates that the leader is gone. */
  readonly reason: Expr;
}

/** The maximum depth followed from a claim to its callers, and from a condition to its definitions. */
const hopLimit = 3;

/** Returns one takeover per distinct `reason`. */
export function takeoversIn(file: FileFacts): readonly Takeover[] {
  return [...groupBy(takeoverPathsIn(file), ({ reason }) => reason).values()].flatMap((ways) => ways.slice(0, 1));
}

/** Returns a takeover for each call path to each claim. `path` goes from the site down to the claim. */
export const takeoverPathsIn = onceFor((file: FileFacts): readonly (Takeover & { readonly path: readonly Expr[] })[] =>
  leadershipClaimsIn(file).flatMap((claim) => {
    const stopAt = (site: Expr) => (runsOnlyAsLeader(file, site) ? false : takeoverReasonOf(file, site) ? true : undefined);
    return [...callPathsTo([claim], { callers: (site) => callersAndSendersOf(file, site), stopAt, limits: { hops: hopLimit } })].flatMap(
      ({ site, path, end }) => {
        const reason = end === 'found' && takeoverReasonOf(file, site);
        return reason && !(path.some(isDelayedSend) && followsSender(file, { claim, site, reason })) ? { claim, site, reason, path } : [];
      },
    );
  }),
);

const isDelayedSend = (e: Expr): boolean => e.kind === 'call' && e.name === 'send_after';

/**
 * Whether the branch around the site records a node from the received message as the leader. A timer that it sets then waits for that
 * leader's silence, and is no takeover. The leader's field is one that the reason reads, or in which the claim stores this node.
 */
function followsSender(file: FileFacts, { claim, site, reason }: Takeover): boolean {
  const own = functionClauseOf(file, site);
  if (!own || lossMessageOf(file, own)) return false;
  const isReceived = (e: Expr): boolean => {
    const source = bindingOf(file, e)?.source;
    return source?.from === 'message' || (source?.from === 'parameter' && source.index === 0 && source.path.length > 0);
  };
  const hasThisNode = (value: Expr): boolean => [...dependenciesOf(file, value)].some((e) => isThisNode(file, e));
  const holdsLeader = (key: string): boolean =>
    dependenciesInFileOf(file, reason).some((e) => e.kind === 'field' && e.name === key) ||
    exprsRunBy(file, [claim]).some((e) => fieldsSetBy(file, e).some((field) => field.key === key && hasThisNode(field.value)));
  return [...descendants(bodyAround(file, site).body)]
    .flatMap((e) => fieldsSetBy(file, e))
    .some(
      ({ key, value }) => isLeaderName(key) && [...dependenciesOf(file, value)].some(isReceived) && !hasThisNode(value) && holdsLeader(key),
    );
}

/** Whether the code runs only while this node already leads, and so is not a takeover. */
function runsOnlyAsLeader(file: FileFacts, site: Expr): boolean {
  const own = functionClauseOf(file, site);
  const premises = [...(own?.clause.patterns.slice(1).slice(-1) ?? []), ...enclosingConjunctsOf(file, site)];
  return own !== undefined && (keepsLeading(own, file) || premises.some((e) => requiresRole(file, e)));
}

/** Matches the pattern `%{role: :leader} = state`, and the condition `state.role == :leader`. */
function requiresRole(file: FileFacts, e: Expr): boolean {
  if (e.kind === 'match') return requiresRole(file, e.pattern) || requiresRole(file, e.value);
  if (e.kind === 'map') return e.pairs.some(({ key, value }) => key.kind === 'atom' && assignsLeaderRole(file, key.value, value));
  if (e.kind !== 'binary' || !/^===?$/.test(e.operator)) return false;
  return bothOrders(e).some(
    ([read, value]) => read.kind === 'field' && isVariable(read.subject, 'state') && assignsLeaderRole(file, read.name, value),
  );
}

const keepsLeading = onceFor(({ def, clause }: FunctionClause, file: FileFacts): boolean =>
  [...descendants(clause.body)].some((e) => {
    const next = tagOf(e) === 'next_state' && isLeadershipClaim(file, e) ? atomOrTagOf(tupleItems(e)[1]) : undefined;
    return next !== undefined && (def.name === next || clause.patterns.some((pattern) => isAtom(pattern, next)));
  }),
);

/** Caps the callers and senders per clause, because each claim visits all of them. */
const maxCallersAndSenders = 100;

/** Returns the code that triggers the clause around `e`: local calls to it, or places where the module sends its message. */
export function callersAndSendersOf(file: FileFacts, e: Expr): readonly Expr[] {
  const clause = functionClauseOf(file, e);
  return clause ? firstUpTo(callersAndSendersOfClause(clause, file), maxCallersAndSenders, 'callers of a function', noteDepth) : [];
}

const callersAndSendersOfClause = onceFor((clause: FunctionClause, file: FileFacts): readonly Expr[] => {
  const [message, content] = clause.clause.patterns;
  if (isAtom(message, 'state_timeout') && content?.kind === 'atom') {
    return exprsIn(file, clause.def.module).filter(
      (action) => tagOf(action) === 'state_timeout' && isAtom(tupleItems(action)[2], content.value),
    );
  }
  if (!/^handle_(?:info|cast|continue)$/.test(clause.def.name)) {
    return localCallsOf(file, clause.def).filter((call) => clausesCalledBy(file, call).includes(clause.clause));
  }
  return exprsIn(file, clause.def.module).flatMap((atom) => {
    if (atom.kind !== 'atom' || message?.kind !== 'atom' || atom.value !== message.value || patternIds(file).has(atom.id)) return [];
    const parent = parentOf(file, atom);
    const isSent = parent?.kind === 'call' ? /^(?:send|send_after|cast)$/.test(parent.name) : tagOf(parent) === 'continue';
    return parent && isSent ? parent : [];
  });
});

/** Whether a callback, a state function or a process loop of this file runs `e`. */
export function runsInServer(file: FileFacts, e: Expr): boolean {
  const isHandler = (own: FunctionClause | undefined): boolean =>
    own !== undefined &&
    (own.def.callback !== undefined ||
      /^(?:init|handle_(?:info|cast|call|continue|event))$/.test(own.def.name) ||
      resultsOf(own.clause.body).some((result) => isOneOf(tagOf(result), 'next_state', 'keep_state', 'noreply')) ||
      isProcessLoop(file, own));
  const stopAt = (site: Expr) => isHandler(functionClauseOf(file, site)) || undefined;
  return someCallPath(e, { callers: (site) => callersAndSendersOf(file, site), stopAt }).answer === 'yes';
}

/** Whether the clause receives messages, or sleeps and calls itself. */
export const isProcessLoop = (file: FileFacts, { def, clause }: FunctionClause): boolean =>
  containsKind(clause, 'receive') ||
  (callsBelow(clause).some(({ name }) => name === 'sleep') &&
    localCallsOf(file, def).some((call) => functionClauseOf(file, call)?.def === def));

/** Returns the condition or pattern that makes `site` run when the leader seems to be gone or no higher-ranked node is visible. */
export function takeoverReasonOf(file: FileFacts, site: Expr): Expr | undefined {
  const reason =
    firstFound(branchesAround(file, site), ({ branch, within }) => reasonOfBranch(file, branch, within)) ??
    stepsMatchedBefore(file, site).find(({ value, pattern }) => matchImpliesLeaderGone(file, value, pattern));
  const clause = functionClauseOf(file, site);
  if (reason || !clause) return reason;
  const { guard } = clause.clause;
  return lossMessageOf(file, clause) ?? (guard && impliesLeaderGone(file, guard, true) ? guard : undefined);
}

function reasonOfBranch(file: FileFacts, branch: Expr, within: Expr): Expr | undefined {
  if (branch.kind === 'if') return impliesLeaderGone(file, branch.condition, within === branch.consequent) ? branch.condition : undefined;
  if (branch.kind === 'receive' && within === branch.after?.body) return branch.after.timeout;
  if (branch.kind === 'with') {
    const steps = branch.steps.filter((step) => step.kind === 'arrow');
    const failed = within.kind === 'clause' ? within.patterns[0] : undefined;
    return steps.find((step) =>
      failed ? matchImpliesLeaderGone(file, step.value, failed, [step.pattern]) : matchImpliesLeaderGone(file, step.value, step.pattern),
    );
  }
  const pattern = within.kind === 'clause' ? within.patterns.at(-1) : undefined;
  if (!pattern) return undefined;
  if (branch.kind === 'receive') return isLossMessage(pattern) ? pattern : undefined;
  if (branch.kind === 'try') return !branch.otherwise.includes(within as Clause) && isProbe(file, branch.body) ? pattern : undefined;
  if (branch.kind !== 'cond' && branch.kind !== 'case') return undefined;
  const earlier = branch.clauses.slice(0, branch.clauses.indexOf(within as Clause)).flatMap(({ patterns }) => patterns);
  if (branch.kind === 'cond')
    return impliesLeaderGone(file, pattern, true) ? pattern : earlier.find((other) => impliesLeaderGone(file, other, false));
  const { guard } = within as Clause;
  return matchImpliesLeaderGone(file, branch.subject, pattern, earlier)
    ? branch.subject
    : guard && impliesLeaderGone(file, guard, true)
      ? guard
      : undefined;
}

/** The pattern of a function clause that matches a timeout, a lost node or a failed call. */
export function lossMessageOf(file: FileFacts, clause: FunctionClause): Expr | undefined {
  const { name, arity } = clause.def;
  const [first, second] = clause.clause.patterns;
  if (!first || name === 'handle_call') return undefined;
  if (isLossMessage(first) || (name === 'handle_info' && isWatchdog(file, clause, first))) return first;
  // `:gen_statem` passes the type of the event first.
  return arity >= 3 && atomOrTagOf(first) === 'info' && second && isLossMessage(second) ? second : undefined;
}

/** Matches a loss message such as `{:nodedown, node}`, `{:DOWN, …}`, `:timeout`, `:heartbeat_missed`, `:leader_down` or `:pang`. */
function isLossMessage(message: Expr): boolean {
  if (message.kind === 'match') return isLossMessage(message.pattern) || isLossMessage(message.value);
  const tag = atomOrTagOf(message) ?? '';
  const words = splitIntoWords(tag);
  if (/^(?:node_?down|DOWN|pang|badrpc)$/.test(tag) || words.includes('timeout')) return true;
  return (
    words.some((word) => leaderRolePattern.test(word) || heartbeatWordPattern.test(word)) &&
    words.some((word) => lossWordPattern.test(word))
  );
}

/** Returns the module's calls that send this message after a delay. */
export function timersFor(file: FileFacts, clause: FunctionClause, message: Expr): readonly Call[] {
  const tag = atomOrTagOf(message);
  return tag === undefined
    ? []
    : callsTo(file, timerFunctions, clause.def.module).filter(({ args }) => args.some((arg) => atomOrTagOf(arg) === tag));
}

/**
 * Whether the message looks like a heartbeat timeout, whatever its name: a timer sends it, and the module cancels timers and mentions
 * heartbeats.
 */
function isWatchdog(file: FileFacts, clause: FunctionClause, message: Expr): boolean {
  const { module } = clause.def;
  if (timersFor(file, clause, message).length === 0) return false;
  const hears = (e: Expr) => e.kind === 'atom' && hasWord(e.value, heartbeatWordPattern);
  return callsTo(file, ['Process.cancel_timer', ':erlang.cancel_timer'], module).length > 0 && exprsIn(file, module).some(hears);
}

const lossWordPattern =
  /^(?:dead|down|lost|unreachable|timeout|timed|no|gone|missing|missed|expired|stale|silent|failed|unresponsive|overdue)$/;
const aliveWordPattern = /^(?:alive|reachable|connected|up|healthy|responsive|responding|responds|available|present|fresh|recent(?:ly)?)$/;
const heartbeatWordPattern = /^(?:heartbeats?|beats?|hb|pings?|pongs?|keepalive)$/;
/** Matches words in the names of values that measure silence, such as `last_seen` or `missed`. */
const silenceWordPattern = /^(?:seen|heard|contact|missed|misses|failures|silence|silent)$/;
/** Matches atoms that signal a missing process or an unreachable node. */
const absenceAtomPattern = /^(?:nil|undefined|pang|error|noproc|timeout|nodedown|badrpc|down|dead|unreachable|exit)$/;

/** Whether the condition evaluating to `holds` means that the leader is gone, or that no higher-ranked node is visible. */
export function impliesLeaderGone(file: FileFacts, e: Expr, holds: boolean, hops = hopLimit): boolean {
  if (e.kind === 'unary' && (e.operator === 'not' || e.operator === '!')) return impliesLeaderGone(file, e.operand, !holds, hops);
  if (e.kind === 'binary') {
    if (/^(?:and|or|&&|\|\|)$/.test(e.operator))
      return impliesLeaderGone(file, e.left, holds, hops) || impliesLeaderGone(file, e.right, holds, hops);
    return comparisonImpliesLeaderGone(file, e, holds);
  }
  const byCall = e.kind === 'call' ? callImpliesLeaderGone(file, e, holds) : undefined;
  const verdict = byCall ?? nameImpliesLeaderGone(e, holds);
  if (verdict !== undefined) return verdict;
  const definitions = hops > 0 ? directDefinitionsOf(file, e).flatMap(resultsOf) : [];
  return definitions.some((definition) => impliesLeaderGone(file, definition, holds, hops - 1));
}

function comparisonImpliesLeaderGone(file: FileFacts, e: Binary, holds: boolean): boolean {
  if (e.operator === 'in' || e.operator === 'not in')
    return (e.operator === 'in') !== holds && isLeaderOrNodeMembershipTest(file, e.left, e.right);
  if (/^[<>]=?$/.test(e.operator)) return measuresSilence(file, e);
  return /^[!=]==?$/.test(e.operator) && equalityImpliesLeaderGone(file, e.left, e.right, e.operator.startsWith('=') === holds);
}

/** Returns undefined if the call is not a known predicate. */
function callImpliesLeaderGone(file: FileFacts, e: Call, holds: boolean): boolean | undefined {
  const [first, second] = e.args;
  if (e.name === 'is_nil' && first) return holds && mentionsLeaderRole(first);
  if (e.name === 'member?' && first && second) return !holds && isLeaderOrNodeMembershipTest(file, second, first);
  if (e.module === 'Node' && e.name === 'connect') return !holds;
  if (e.module === 'Enum' && e.name === 'empty?' && first) return holds && isRivalNodeList(file, first);
  if (e.module === 'Enum' && /^(?:all|any)\?$/.test(e.name) && dependsOnComparisonWithSelf(file, e)) return holds === (e.name === 'all?');
  return undefined;
}

/** Judges a condition by its name, such as `leader_alive?`. Returns undefined if the name is inconclusive. */
function nameImpliesLeaderGone(e: Expr, holds: boolean): boolean | undefined {
  const words = [...wordsOfExprs(e)];
  if (!words.some((word) => leaderRolePattern.test(word) || heartbeatWordPattern.test(word))) return undefined;
  if (words.some((word) => lossWordPattern.test(word))) return holds;
  if (words.some((word) => aliveWordPattern.test(word))) return !holds;
  // A falsy leader value means that there is none: `if leader, do: …, else: become_leader()`.
  const isValue = e.kind === 'variable' || e.kind === 'field' || e.kind === 'access';
  if (isValue && mentionsLeaderRole(e) && !/^is_|\?$/.test('name' in e ? e.name : '')) return !holds;
  return undefined;
}

const isLeaderOrNodeMembershipTest = (file: FileFacts, node: Expr, list: Expr): boolean =>
  mentionsLeaderRole(node) || mayComeFrom(file, list, 'nodes');

/** Whether the comparison tests the age of the last heartbeat, or the number of missed ones. */
function measuresSilence(file: FileFacts, comparison: Expr): boolean {
  const names = dependenciesInFileOf(file, comparison).flatMap((e) =>
    isOneOf(e.kind, 'variable', 'field', 'attribute') && 'name' in e ? e.name : [],
  );
  // Include pattern keys: in `%{missed: n}`, only the key has a meaningful name.
  const keys = [...descendants(comparison)].flatMap((e) => {
    const last = pathInPatternOf(file, e).at(-1);
    return last?.step === 'key' ? last.key : [];
  });
  return [...names, ...keys].flatMap(splitIntoWords).some((word) => heartbeatWordPattern.test(word) || silenceWordPattern.test(word));
}

function equalityImpliesLeaderGone(file: FileFacts, left: Expr, right: Expr, areEqual: boolean): boolean {
  for (const [value, other] of bothOrders({ left, right })) {
    if (isAtom(other, 'pong')) return !areEqual;
    if (!areEqual) continue;
    if (other.kind === 'atom' && absenceAtomPattern.test(other.value)) return mentionsLeaderRole(value) || other.value === 'pang';
    if (isEmptyList(other)) return isRivalNodeList(file, value);
    if (other.kind === 'integer' && other.value === 0)
      return value.kind === 'call' && value.args[0] !== undefined && isRivalNodeList(file, value.args[0]);
  }
  // Match a test that the lost node was the leader, such as `node == state.leader` in a `:nodedown` clause.
  const clause = functionClauseOf(file, left);
  const asksForOwnRole = [left, right].some((side) => side.kind === 'atom' || isThisNode(file, side));
  return (
    areEqual &&
    !asksForOwnRole &&
    clause !== undefined &&
    lossMessageOf(file, clause) !== undefined &&
    (mentionsLeaderRole(left) || mentionsLeaderRole(right))
  );
}

/** Whether a value that matches the pattern, and none of the `earlier` ones, means that the leader is gone. */
function matchImpliesLeaderGone(file: FileFacts, subject: Expr, pattern: Expr, earlier: readonly Expr[] = []): boolean {
  if (isEmptyList(pattern)) return isRivalNodeList(file, subject);
  if (pattern.kind === 'variable') {
    const tags = earlier.map((other) => atomOrTagOf(other) ?? '');
    if (tags.includes('true')) return impliesLeaderGone(file, subject, false);
    return tags.includes('pong') || (tags.includes('ok') && isProbe(file, subject));
  }
  const tag = atomOrTagOf(pattern) ?? '';
  if (tag === 'true' || tag === 'false') return impliesLeaderGone(file, subject, tag === 'true');
  if (tag === 'nil' && subject.kind === 'call' && subject.name === 'find' && dependsOnComparisonWithSelf(file, subject)) return true;
  return absenceAtomPattern.test(tag) && (tag === 'pang' || tag === 'badrpc' || isProbe(file, subject));
}

/** Whether `e` seems to query the leader or another node. */
const isProbe = (file: FileFacts, e: Expr): boolean =>
  mentionsLeaderRole(e) || callsBelow(definitionOf(file, e)).some((part) => hasAnyEffect(part, 'runs on other nodes'));

/** Whether `e` lists the nodes that could lead instead: the visible nodes, or those ranked against this one, as in the bully algorithm. */
function isRivalNodeList(file: FileFacts, e: Expr): boolean {
  return mayComeFrom(file, e, 'nodes') || dependsOnComparisonWithSelf(file, e);
}

/** Like `comparesWithSelf`, but also true for a value derived from such a comparison, such as the higher nodes that answer a ping. */
const dependsOnComparisonWithSelf = (file: FileFacts, e: Expr): boolean =>
  comparesWithSelf(file, definitionOf(file, e, 1)) || dependenciesInFileOf(file, e).some((part) => isOrderComparisonWithSelf(file, part));

export const isOrderComparisonWithSelf = (file: FileFacts, e: Expr): boolean =>
  e.kind === 'binary' && /^[<>]=?$/.test(e.operator) && (isThisNode(file, e.left) || isThisNode(file, e.right));

/** Whether `e` contains an order comparison with this node's name: `Enum.filter(nodes, &(&1 > node()))`. */
export function comparesWithSelf(file: FileFacts, e: Expr): boolean {
  return [...descendants(e)].some((part) => isOrderComparisonWithSelf(file, part));
}

/** The innermost branch around the site, or else the body of its function. */
export function bodyAround(file: FileFacts, site: Expr): { readonly branch?: Expr; readonly body: Expr } {
  const around = [...branchesAround(file, site)].find(({ branch }) => branch.kind !== 'fn');
  if (!around) return { body: functionClauseOf(file, site)?.clause.body ?? site };
  return { branch: around.branch, body: around.within.kind === 'clause' ? around.within.body : around.within };
}

/** Returns `claim` if it is inside `code`, or else the last call in `code` that leads to the claim. */
export function siteLeadingToClaim(file: FileFacts, code: Expr, claim: Expr): Expr | undefined {
  const parts = [...descendants(code)].reverse();
  return parts.includes(claim) ? claim : parts.find((e) => e.kind === 'call' && exprsRunBy(file, [e]).includes(claim));
}
