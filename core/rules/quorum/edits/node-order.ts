/** Suggestions for a leader that is picked from the visible nodes: there is none without a majority of the configured nodes. */

import { shrinkageOf } from '../../../analysis/nodes/visible-nodes';
import { bindingsUsedIn } from '../../../analysis/values/bindings';
import { exprsRunBy, precedes } from '../../../analysis/values/data-flow';
import { statementOf } from '../../../analysis/values/result-branches';
import { enclosing, type FileFacts, functionClauseOf, moduleOf, parentOf } from '../../../elixir/facts';
import type { Case, Expr } from '../../../elixir/ir';
import { insertAt } from '../../../lint/edits/basic';
import { codeOf, elixir, replaceCode } from '../../../lint/edits/code';
import { addFunction } from '../../../lint/edits/definitions';
import { freshName } from '../../../lint/edits/names';
import type { Suggestion } from '../../../lint/rule';
import type { ProjectFacts } from '../../../project/project';
import type { TextEdit } from '../../../text/positions';
import { claimsIn } from '../analysis/claims';
import { areGiven, type Pick } from '../analysis/election';
import { losesMembers } from '../analysis/shrinking-members';
import { runsOnLeader, stepsDownIn } from '../analysis/step-downs';
import { reasonOf, siteOf, type Takeover, takeoversIn } from '../analysis/takeovers';
import { electorateSizeAt, quorumCheck, suggestWith, titleWith } from './cluster-size';
import { isKeptFresh, reelectionSuggestions, storedFrom } from './reelection';
import { takeoverSuggestions } from './takeover';

type Project = ProjectFacts | undefined;

interface Remedy {
  readonly title: string;
  /** What the user still has to do. */
  readonly request?: string;
  /** The picked node may be stored beside the comparison. */
  readonly pick?: Pick;
}

/** Where the server stores the result and does not compute it again when the nodes change, it also gets a timer that does. */
function withQuorum(file: FileFacts, at: Expr, project: Project, remedy: Remedy, edit: (check: string) => TextEdit | undefined) {
  const { title, request, pick } = remedy;
  const size = electorateSizeAt(file, at, project);
  const isKeptByModule = pick !== undefined && losesMembers(file, pick.collection);
  // Where the module has its own candidates, other connected nodes have no vote.
  const members = pick && (isKeptByModule || shrinkageOf(file, pick.collection)?.found === 'probed') ? pick.collection : undefined;
  const isInScope = (e: Expr): boolean =>
    functionClauseOf(file, e) === functionClauseOf(file, at) && bindingsUsedIn(file, e).every((binding) => precedes(file, binding.at, at));
  if (!size || (members && !isInScope(members))) return [];
  const quorum = quorumCheck(file, at, size, members ? 'collection' : 'visible', true);
  const gate = edit(quorum.call(members && codeOf(file, members.range)));
  const helpers = quorum.isDefined ? [] : [addFunction(file, at, `# Only one side of a partition has a majority.\n${quorum.definition}`)];
  const stored = storedFrom(file, at, pick?.at);
  // What is decided only at boot would never happen: a node starts without its peers.
  if (stored.length === 0 && !runsOnLeader(file, at) && !reasonOf(file, at)) return [];
  const again = isKeptByModule && 'Elect again whenever a node joins, or there is no leader after a partition.';
  if (stored.every((write) => isKeptFresh(file, write))) return suggestWith(size, titleWith(title, request, again), gate, ...helpers);
  return pick && !members ? reelectionSuggestions(file, pick.at, stored, project) : [];
}

/** For `node() == hd(nodes)`, and for a `case` that asks the same. */
export function firstNodeSuggestions(file: FileFacts, e: Expr, pick: Pick, project: Project): readonly Suggestion[] {
  // A role that is taken here has to be given up again.
  const takeover = takeoverDecidedBy(file, e);
  if (takeover) return takeoverSuggestions(file, takeover, project);
  return withQuorum(file, e, project, { title: 'Lead only while a majority is visible', pick }, (check) => {
    if (e.kind === 'case') return guardedCase(file, e, check);
    const parent = parentOf(file, e);
    if (e.kind !== 'binary' || e === pick.at || (parent?.kind === 'clause' && parent.guard === e)) return undefined;
    const isNegated = e.operator.startsWith('!');
    const code = `${isNegated ? `not ${check} or` : `${check} and`} ${codeOf(file, e.range)}`;
    const needsParentheses = parent?.kind === 'binary' && isNegated && !/[(]\s*$/.test(file.text.slice(parent.range.start, e.range.start));
    return replaceCode(file, e.range, needsParentheses ? `(${code})` : code);
  });
}

/** A guard cannot call the check, so its result is bound first. Another clause has to take the node that may not lead. */
function guardedCase(file: FileFacts, e: Case, check: string): TextEdit | undefined {
  const index = e.clauses.findIndex(({ patterns: [pattern] }) => pattern?.kind === 'list' && pattern.items[0]?.kind === 'unary');
  const { patterns: [pattern] = [], guard } = e.clauses[index] ?? {};
  if (!pattern || guard || index === e.clauses.length - 1) return undefined;
  const [name, { range }] = [freshName(file, e, 'has_quorum'), statementOf(file, e)];
  return replaceCode(file, range, `${name} = ${check}\n\n${codeOf(file, range, [insertAt(pattern.range.end, ` when ${name}`)])}`);
}

/** For a function, variable or field that holds the leader. */
export function namedLeaderSuggestions(file: FileFacts, value: Expr, pick: Pick, project: Project): readonly Suggestion[] {
  // The caller owns the membership and may read `nil` as "keep the leader", so the check belongs there.
  if (areGiven(pick.collection)) return [];
  const remedy = { title: 'Pick a leader only with a majority, else nil', request: 'Its readers must handle nil.', pick };
  return withQuorum(file, value, project, remedy, (check) => conditional(file, value, check));
}

/** The takeover in the branches that the comparison chooses between, or in the module. */
function takeoverDecidedBy(file: FileFacts, e: Expr): Takeover | undefined {
  const branch = e.kind === 'case' ? e : enclosing(file, e, 'if', 'cond');
  const run = new Set(branch ? exprsRunBy(file, [branch]) : []);
  const known = takeoversIn(file).find(({ claim }) => run.has(claim));
  const claim = claimsIn(file).find((each) => run.has(each));
  const site = branch && claim && siteOf(file, branch, claim);
  const isServer = moduleOf(file, e)?.behaviours.includes('GenServer');
  return (
    known ??
    (isServer && claim && site && storedFrom(file, e).length === 0 && !stepsDownIn(file, branch, claim)
      ? { claim, site, reason: e }
      : undefined)
  );
}

/** For the list of candidates. */
export function candidatesSuggestions(file: FileFacts, nodes: Expr, project: Project): readonly Suggestion[] {
  if (statementOf(file, nodes) !== nodes && parentOf(file, nodes)?.kind !== 'match') return [];
  return withQuorum(
    file,
    nodes,
    project,
    { title: 'List candidates only with a majority, else []', request: 'Clear the leader where the list is empty.' },
    (check) => conditional(file, nodes, check, '[]'),
  );
}

function conditional(file: FileFacts, value: Expr, check: string, otherwise?: string): TextEdit {
  const code = codeOf(file, value.range);
  const branches = `do: ${code}${otherwise ? `, else: ${otherwise}` : ''}`;
  const isNested =
    /^(?:pair|tuple)$/.test(parentOf(file, value)?.kind ?? '') ||
    /\bdo:\s*$/.test(file.text.slice(Math.max(0, value.range.start - 40), value.range.start));
  if (isNested && !code.includes('\n')) return replaceCode(file, value.range, `if(${check}, ${branches})`);
  const block = elixir`
    if ${check} do
      ${code}`;
  return replaceCode(file, value.range, `${block}${otherwise ? `\nelse\n  ${otherwise}` : ''}\nend`);
}
