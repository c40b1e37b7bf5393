/** Suggestions for a takeover: it needs a majority of the configured nodes, of those only one may lead, and only while it has them. */

import { callingClausesOf, exprsRunBy, ingredientsOf, resultsOf } from '../../../analysis/values/data-flow';
import { wordsOf } from '../../../analysis/values/name-words';
import { mayComeFrom } from '../../../analysis/values/origins';
import { exprsIn, type FileFacts, type FunctionClause, functionClauseOf, moduleOf } from '../../../elixir/facts';
import { children, descendants, type Expr, hasPart, statementsOf } from '../../../elixir/ir';
import { insertAt } from '../../../lint/edits/basic';
import { codeOf, elixir, endOfLastLine, indented, replaceCode, suggest } from '../../../lint/edits/code';
import { addFunction } from '../../../lint/edits/definitions';
import { freshName } from '../../../lint/edits/names';
import type { Suggestion } from '../../../lint/rule';
import type { ProjectFacts } from '../../../project/project';
import type { Label } from '../../../text/labels';
import { indentationAt, overlaps, type TextEdit } from '../../../text/positions';
import { claimsIn, isThisNode } from '../analysis/claims';
import type { Gate } from '../analysis/step-downs';
import { bodyAround, comparesWithSelf, isOrderedWithSelf, siteOf, type Takeover, takeoversIn, timersFor } from '../analysis/takeovers';
import { type ClusterSize, clusterSizeAt, quorumCheck, titleWith, visibleNodes } from './cluster-size';
import { answering, electionIn, probe } from './elected-node';
import { innermostSite, promotionAt } from './promotion';
import { reelectionSuggestions } from './reelection';
import { stepDownOf } from './step-down';
import { fallbackOf, namedState } from './takeover-fallback';

type Project = ProjectFacts | undefined;
type Takeovers = readonly [Takeover, ...Takeover[]];

/** The whole remedy where it can be written. The others only gate the takeover, and leave a finding of `leader-never-steps-down`. */
export function takeoverSuggestions(file: FileFacts, takeover: Takeover, project: Project): readonly Suggestion[] {
  const clause = functionClauseOf(file, takeover.site);
  const size = clusterSizeAt(file, takeover.site, project);
  if (!clause || !size) return [];
  const takeovers = withOthers(file, takeover);
  if (size.isLocal && takeovers.length > 1) return [];
  const [, ...others] = takeovers;
  const inner = { ...takeover, site: innermostSite(file, takeover.site, takeover.claim) };
  // Other takeovers that end there are covered by its gate.
  const apart = others.filter(({ site, claim }) => innermostSite(file, site, claim) !== inner.site);
  const [whole = []] = [
    inner.site === takeover.site || size.isLocal ? [] : electionSuggestions(file, clause, [inner, ...apart], size),
    electionSuggestions(file, clause, takeovers, size),
  ].filter(({ length }) => length > 0);
  const tieBreaks = whole.length > 0 || ranksNodes(file, clause) ? [false] : [true, false];
  return [...whole, ...tieBreaks.flatMap((breaksTie) => gateSuggestions(file, clause, takeovers, size, breaksTie))];
}

/** The takeovers of a module are one election, so each of them needs the check. */
function withOthers(file: FileFacts, takeover: Takeover): Takeovers {
  const all = [takeover, ...takeoversIn(file).filter(({ site }) => moduleOf(file, site) === moduleOf(file, takeover.site))];
  const bodies = all.map(({ site }) => bodyAround(file, site).body);
  return [takeover, ...all.filter((_, at) => at > 0 && bodies.indexOf(bodies[at] as Expr) === at)];
}

/** For a takeover that has its quorum check. */
export function stepDownSuggestions(file: FileFacts, [gate]: readonly Gate[], project: Project): readonly Suggestion[] {
  if (!gate) return [];
  const { check, claim } = gate;
  if (claim.kind === 'pair') return reelectionSuggestions(file, check);
  const own = functionClauseOf(file, check);
  const site = own && siteOf(file, own.clause, claim);
  if (!own || !site) return [];
  // A takeover that calls this function is covered by its gate.
  const [, ...others] = withOthers(file, { claim, site, reason: check });
  const isCaller = (other: Takeover): boolean => exprsRunBy(file, [other.site]).includes(site);
  const { reason = check } = takeoversIn(file).find((other) => other.claim === claim) ?? {};
  const takeovers: Takeovers = [{ claim, site, reason }, ...others.filter((other) => !isCaller(other))];
  return electionSuggestions(file, own, takeovers, clusterSizeAt(file, site, project), check);
}

/** Whether the function already singles out this node: by order, or by comparing it with a chosen one. */
function ranksNodes(file: FileFacts, { clause }: FunctionClause): boolean {
  return exprsRunBy(file, [clause]).some((e) => {
    if (e.kind !== 'binary') return false;
    const other = isThisNode(file, e.left) ? e.right : isThisNode(file, e.right) ? e.left : undefined;
    if (!other) return false;
    return comparesWithSelf(file, e) || (/^===?$/.test(e.operator) && !wordsOf(other).has('leader'));
  });
}

/** The module's own list of candidates, `nodes` of `Enum.filter(nodes, &(&1 > node()))`. Other connected nodes have no vote. */
function rankedList(file: FileFacts, clause: FunctionClause, site: Expr): Expr | undefined {
  for (const e of exprsIn(file, clause)) {
    const [list, test] = e.kind === 'call' && e.module === 'Enum' && e.range.end <= site.range.start ? e.args : [];
    const [only] = test?.kind === 'fn' ? test.clauses : [];
    if (!list || only?.body.kind !== 'binary' || !isOrderedWithSelf(file, only.body)) continue;
    const holdsNames = only.patterns.every(({ kind }) => kind === 'variable') && children(only.body).every(({ kind }) => kind !== 'field');
    if (holdsNames && !mayComeFrom(file, list, 'nodes')) return list;
  }
  return undefined;
}

/** Whether a `handle_call/3` runs the election: its caller has always got a leader so far. */
const answersCaller = (file: FileFacts, { def }: FunctionClause): boolean =>
  def.name === 'handle_call' || callingClausesOf(file, def).some((caller) => caller.def.name === 'handle_call');

/** A timeout or a failed call can come a minute before the distribution drops the node from `Node.list/0`. */
function precedesNodedown(file: FileFacts, { reason }: Takeover): boolean {
  const own = functionClauseOf(file, reason);
  if (!own) return false;
  const { clause } = own;
  const words = wordsOf(...clause.patterns, ...ingredientsOf(file, reason));
  if (words.has('nodedown')) return false;
  const waits =
    (clause.patterns[0] === reason && timersFor(file, own, reason).length > 0) ||
    [...descendants(clause)].some((e) => (e.kind === 'receive' && e.after) || e.kind === 'try');
  return (
    waits ||
    [...words].some((word) => /^(?:timeout|heartbeats?|beat|hb|seen|heard|contact|missed|misses|failures|e?rpc|call|time)$/.test(word))
  );
}

/** Gates the takeover, and no more. */
function gateSuggestions(
  file: FileFacts,
  clause: FunctionClause,
  takeovers: Takeovers,
  size: ClusterSize,
  breaksTie: boolean,
): readonly Suggestion[] {
  const [{ site }] = takeovers;
  const probes = takeovers.some((each) => precedesNodedown(file, each));
  const needsNodes = breaksTie || probes;
  const list = needsNodes || takeovers.length > 1 ? undefined : rankedList(file, clause, site);
  const quorum = quorumCheck(file, site, size, needsNodes ? 'list' : list ? 'visibleAmong' : 'visible');
  const name = freshName(file, site, 'may_lead?');
  const decision = elixir`
    defp ${size.isLocal ? `${name}(cluster_size)` : name} do
      ${probes ? `${probe}\nnodes = ${answering}` : `nodes = ${visibleNodes}`}
      ${quorum.call('nodes', 'cluster_size')}${breaksTie ? ' and node() == Enum.min(nodes)' : ''}
    end`;
  const call = needsNodes ? `${name}(${size.isLocal ? size.code : ''})` : quorum.call(list && codeOf(file, list.range));
  const comment = `# Only one side of a partition has a majority${breaksTie ? ', and only its lowest node takes over' : ''}.`;
  return suggestApart(
    titleWith(
      breaksTie ? 'Require a majority and let only its lowest node take over' : 'Require a majority to take over, without a tie-break',
      size.request,
      'The leader still has to step down when it loses the majority (`leader-never-steps-down`).',
      ...requestsFor(file, clause, breaksTie),
    ),
    ...takeovers.flatMap((each) => gateOf(file, each.site, call)),
    addFunction(file, site, `${comment}\n${needsNodes ? `${decision}\n\n` : ''}${quorum.definition}`),
  );
}

/** Gates the takeover, and makes the role follow the election from then on. `existing` is the module's own quorum check. */
function electionSuggestions(
  file: FileFacts,
  clause: FunctionClause,
  takeovers: Takeovers,
  size: ClusterSize | undefined,
  existing?: Expr,
): readonly Suggestion[] {
  const [takeover, ...others] = takeovers;
  const probes = takeovers.some((each) => precedesNodedown(file, each));
  const election = electionIn(file, clause.def.module, takeover.site, size, probes, existing);
  const stepDown = election && stepDownOf(file, clause.def.module, takeover, election);
  if (!stepDown) return [];
  const condition = `${election.leader} == node()`;
  return suggestApart(
    titleWith(
      existing ? 'Step down without a majority, and elect again' : 'Require a majority, and step down without one',
      ...election.requests,
      ...requestsFor(file, clause, true),
    ),
    ...gateOf(file, takeover.site, condition, stepDown.promotion),
    ...others.flatMap(({ site }) => gateOf(file, site, condition)),
    ...stepDown.edits,
    addFunction(file, takeover.site, [...stepDown.definitions, ...election.definitions].join('\n\n')),
  );
}

const requestsFor = (file: FileFacts, clause: FunctionClause, breaksTie: boolean): readonly (string | false)[] => [
  /Standby|Backup|Secondary/.test(clause.def.module.name) && (breaksTie ? 'Run this on every node.' : 'This is for a single standby.'),
  answersCaller(file, clause) && 'Callers must wait for a leader, also at boot.',
];

/** None where one takeover lies within another. */
function suggestApart(label: Label, ...edits: readonly (TextEdit | undefined)[]): readonly Suggestion[] {
  const collide = edits.some((edit, at) => edits.slice(at + 1).some((other) => edit && other && overlaps(edit.range, other.range)));
  return collide ? [] : suggest(label, ...edits);
}

/** The edits that let the takeover run only if `condition` holds, with `change` to its statements. */
function gateOf(file: FileFacts, site: Expr, condition: string, change?: TextEdit): readonly (TextEdit | undefined)[] {
  const clause = functionClauseOf(file, site);
  const { branch, body } = bodyAround(file, site);
  if (!clause) return [undefined];
  if (branch?.kind === 'if' && !branch.unless && body === branch.consequent && isIdle(branch.alternative) && !waitsAgain(clause)) {
    return [extended(file, branch.condition, condition), ...(change ? [replaceCode(file, change.range, change.newText)] : [])];
  }
  // Assignments that come first also happen without a takeover.
  const all = statementsOf(body);
  const start = promotionAt(file, site).find(
    (e) => change || e.kind !== 'match' || exprsRunBy(file, [e]).some((run) => run === site || claimsIn(file).includes(run)),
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
  return [...namedState(clause, fallback), replaceCode(file, range, [guarded, otherwise, 'end'].filter(Boolean).join('\n'))];
}

/** Whether the other branch is also right for a node that may not take over: it does nothing. */
const isIdle = (branch: Expr | undefined): boolean =>
  !branch || (statementsOf(branch).length === 1 && resultsOf(branch).every((end) => !hasPart(end, 'call', 'map')));

/** A clause for a one-shot timer has to start it again when it does not take over. */
const waitsAgain = ({ def, clause }: FunctionClause): boolean =>
  def.name === 'handle_info' && wordsOf(...clause.patterns.slice(0, 1)).has('timeout');

/** `a and b`; `&&` where `a` need not be a boolean. */
function extended(file: FileFacts, e: Expr, condition: string): TextEdit {
  const isBoolean = (part: Expr): boolean =>
    part.kind === 'binary' ? !/^(?:&&|\|\|)$/.test(part.operator) : part.kind === 'unary' || ('name' in part && /^is_|\?$/.test(part.name));
  const addition = ` ${isBoolean(e) ? 'and' : '&&'} ${condition}`;
  const bindsLooser = e.kind === 'match' || (e.kind === 'binary' && /^(?:or|\|\|)$/.test(e.operator));
  return bindsLooser || (e.kind === 'call' && !e.parens && e.args.length > (e.piped ? 1 : 0))
    ? replaceCode(file, e.range, `(${codeOf(file, e.range)})${addition}`)
    : insertAt(e.range.end, addition);
}
