/** Suggestions for a takeover: it needs a majority of the configured nodes, and of those only one may take over. */

import { branchesAround, callingClausesOf, exprsRunBy, ingredientsOf, resultsOf } from '../../../analysis/values/data-flow';
import { timers } from '../../../analysis/values/known-functions';
import { wordsOf } from '../../../analysis/values/name-words';
import { mayComeFrom } from '../../../analysis/values/origins';
import { exprsIn, type FileFacts, type FunctionClause, functionClauseOf } from '../../../elixir/facts';
import { type Clause, children, descendants, type Expr, hasPart, statementsOf } from '../../../elixir/ir';
import { insertAt, replace } from '../../../lint/edits/basic';
import { codeOf, codeRangeOf, elixir, endOfLastLine, replaceCode } from '../../../lint/edits/code';
import { addFunction } from '../../../lint/edits/definitions';
import { freshName } from '../../../lint/edits/names';
import type { Suggestion } from '../../../lint/rule';
import type { ProjectFacts } from '../../../project/project';
import { contains, indentationAt, type TextEdit } from '../../../text/positions';
import { claimedField, claimsIn, isThisNode, storedLeader } from '../analysis/claims';
import { comparesWithSelf, isOrderedWithSelf, type Takeover, timersFor } from '../analysis/takeovers';
import { type ClusterSize, clusterSizeAt, quorumCheck, titleWith, visibleNodes } from './cluster-size';
import { stepDownOf } from './step-down';
import { fallbackOf } from './takeover-fallback';

export function takeoverSuggestions(file: FileFacts, takeover: Takeover, project: ProjectFacts | undefined): readonly Suggestion[] {
  const clause = functionClauseOf(file, takeover.site);
  if (!clause) return [];
  const size = clusterSizeAt(file, takeover.site, project);
  const tieBreaks = ranksNodes(file, clause) ? [false] : [true, false];
  return tieBreaks.flatMap((breaksTie) => suggestionOf(file, clause, takeover, size, breaksTie) ?? []);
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
function precedesNodedown(file: FileFacts, own: FunctionClause, { reason }: Takeover): boolean {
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

function suggestionOf(
  file: FileFacts,
  clause: FunctionClause,
  takeover: Takeover,
  size: ClusterSize,
  breaksTie: boolean,
): Suggestion | undefined {
  const { site, claim } = takeover;
  const probes = precedesNodedown(file, clause, takeover);
  const needsDecision = breaksTie || probes;
  const list = needsDecision ? undefined : rankedList(file, clause, site);
  const voters = list && codeOf(file, list.range);
  const quorum = quorumCheck(file, site, size, needsDecision ? 'list' : voters ? 'visibleAmong' : 'visible');
  const readsOnlyState = (!size.isLocal || /\bstate\./.test(size.code)) && (!voters || /^(?:state\.|@)\w+$/.test(voters));
  const stepDown = readsOnlyState ? stepDownOf(file, claim, quorum.call(voters)) : undefined;
  const recorded = breaksTie ? recordedLeader(file, clause, takeover) : undefined;

  const name = freshName(file, site, recorded ? 'elect_leader' : 'may_lead?');
  const hasQuorum = quorum.call('nodes', 'cluster_size');
  const nodes = probes
    ? elixir`
        # Node.list/0 keeps an unreachable node until net_ticktime has passed, so ask each node.
        replies = :erpc.multicall(${visibleNodes}, :erlang, :node, [], 1_000)
        nodes = for {:ok, node} <- replies, do: node`
    : `nodes = ${visibleNodes}`;
  const decision = elixir`
    defp ${size.isLocal ? `${name}(cluster_size)` : name} do
      ${nodes}
      ${recorded ? `if ${hasQuorum}, do: Enum.min(nodes)` : breaksTie ? `${hasQuorum} and node() == Enum.min(nodes)` : hasQuorum}
    end`;
  const call = needsDecision ? `${name}(${size.isLocal ? size.code : ''})` : quorum.call(voters);
  const comment = [
    `# Only one side of a partition has a majority${breaksTie ? ', and only its lowest node takes over' : ''}.`,
    ...(stepDown ? [] : ['# A leader must also step down when it loses the majority: check it on every :nodedown.']),
    ...(breaksTie && !recorded && isUnannounced(file, clause, claim)
      ? ['# The new leader must notify the other nodes, which still store the old leader.']
      : []),
  ].join('\n');
  const definitions = [...(needsDecision ? [decision] : []), quorum.definition, ...(stepDown ? [stepDown.definition] : [])];

  const gate = recorded ? replace(recorded.range, call) : gateOf(file, clause, site, call);
  const helpers = addFunction(file, site, `${comment}\n${definitions.join('\n\n')}`);
  if (!gate || !helpers) return undefined;
  return {
    title: titleWith(
      breaksTie ? 'Require a majority and let only its lowest node lead' : 'Require a majority, without a tie-break',
      size.request,
      /Standby|Backup|Secondary/.test(clause.def.module.name) && (breaksTie ? 'run this on every node' : 'for a single standby'),
      answersCaller(file, clause) && 'callers must wait for a leader, also at boot',
    ),
    edits: [...withFirstStatements(file, gate, stepDown?.statements ?? new Map()), helpers],
  };
}

/** Whether the state names the leader, and nothing tells the nodes that lose the tie-break who has won. */
function isUnannounced(file: FileFacts, { clause }: FunctionClause, claim: Expr): boolean {
  const value = claimedField(file, claim)?.value;
  const sends = (e: Expr) => e.kind === 'call' && /cast|send$|announce|notify|multi_?call/.test(e.name);
  return value !== undefined && value.kind !== 'atom' && !exprsRunBy(file, [clause]).some(sends);
}

/** The gate, and the statements that clauses have to begin with; one edit where both touch a one-line clause. */
function withFirstStatements(file: FileFacts, gate: TextEdit, statements: ReadonlyMap<Clause, string>): readonly TextEdit[] {
  let isMerged = false;
  const edits = [...statements].map(([{ body }, statement]) => {
    const { start, end } = codeRangeOf(body);
    const startsInBody = contains(body.range, { start: gate.range.start, end: gate.range.start });
    const range = { start, end: Math.max(end, startsInBody ? gate.range.end : 0) };
    const holdsGate = contains(range, gate.range);
    isMerged ||= holdsGate;
    return replaceCode(file, range, `${statement}\n${codeOf(file, range, holdsGate ? [gate] : [])}`);
  });
  return isMerged ? edits : [gate, ...edits];
}

/** The innermost branch around the site, or else the body of its function. */
function bodyAround(file: FileFacts, { clause }: FunctionClause, site: Expr): { readonly branch?: Expr; readonly body: Expr } {
  const around = [...branchesAround(file, site)].find(({ branch }) => branch.kind !== 'fn');
  if (!around) return { body: clause.body };
  return { branch: around.branch, body: around.within.kind === 'clause' ? around.within.body : around.within };
}

/** `node()` of `%{state | leader: node()}` where that is all the takeover does: then every node can record the same winner. */
function recordedLeader(file: FileFacts, clause: FunctionClause, { site, claim }: Takeover): Expr | undefined {
  const value = site === claim ? (claimedField(file, claim)?.value ?? storedLeader(file, claim)) : undefined;
  const { body } = bodyAround(file, clause, site);
  const others = [...descendants(body)].filter(
    (e) => e !== value && e !== claim && (e.kind === 'call' || (e.kind === 'pair' && e.value !== value)),
  );
  return value?.kind === 'call' && isThisNode(file, value) && others.length === 0 ? value : undefined;
}

/** The edit that lets the takeover run only if `condition` holds. */
function gateOf(file: FileFacts, clause: FunctionClause, site: Expr, condition: string): TextEdit | undefined {
  const { branch, body } = bodyAround(file, clause, site);
  if (branch?.kind === 'if' && !branch.unless && body === branch.consequent && isIdle(branch.alternative) && !waitsAgain(clause)) {
    return extended(file, branch.condition, condition);
  }
  // Bookkeeping that comes first also happens without a takeover.
  const all = statementsOf(body);
  const claims = [site, ...claimsIn(file)];
  const isBookkeeping = (e: Expr): boolean =>
    !claims.some((claim) => contains(e.range, claim.range)) &&
    (e.kind === 'match' ||
      (e.kind === 'call' && exprsRunBy(file, [e]).some((run) => run.kind === 'call' && timers.includes(`${run.module}.${run.name}`))));
  const statements = all.slice(all.findIndex((e) => !isBookkeeping(e)));
  const [first, last] = [statements[0], statements.at(-1)];
  const fallback = first && fallbackOf(file, clause, statements, branch, all);
  if (!first || !last || fallback === undefined) return undefined;
  const isOnOwnLine =
    file.text.slice(first.range.start - indentationAt(file.text, first.range.start).length, first.range.start).trim() === '';
  const range = { start: first.range.start, end: isOnOwnLine ? endOfLastLine(file, last.range) : last.range.end };
  const otherwise =
    fallback === ''
      ? ''
      : elixir`
    else
      ${fallback}
    `.trimEnd();
  const guarded = elixir`
    if ${condition} do
      ${codeOf(file, range)}`;
  return replaceCode(file, range, [guarded, otherwise, 'end'].filter(Boolean).join('\n'));
}

/** Whether the other branch is also right for a node that may not take over: it does nothing. */
const isIdle = (branch: Expr | undefined): boolean =>
  !branch || (statementsOf(branch).length === 1 && resultsOf(branch).every((end) => !hasPart(end, 'call', 'map', 'field')));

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
