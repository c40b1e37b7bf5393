/** Suggestions for a leader that is picked from the visible nodes: there is none without a majority of the configured nodes. */

import { namesTag } from '../../../analysis/values/pattern-matching';
import { statementOf } from '../../../analysis/values/result-branches';
import { callsTo, type FileFacts, functionClauseOf, parentOf } from '../../../elixir/facts';
import { type Case, descendants, type Expr, statementsOf, tagOf } from '../../../elixir/ir';
import { insertAt, replace } from '../../../lint/edits/basic';
import { codeOf, elixir, replaceCode, suggest } from '../../../lint/edits/code';
import { addFunction } from '../../../lint/edits/definitions';
import { freshName } from '../../../lint/edits/names';
import type { Suggestion } from '../../../lint/rule';
import type { ProjectFacts } from '../../../project/project';
import type { TextEdit } from '../../../text/positions';
import { areGiven, type Pick } from '../analysis/election';
import { losesMembers } from '../analysis/shrinking-members';
import { clusterSizeAt, quorumCheck, titleWith } from './cluster-size';
import { variableOf } from './takeover-fallback';

type Project = ProjectFacts | undefined;

interface Remedy {
  readonly title: string;
  /** What the user still has to do: for the title, and as a comment. */
  readonly request?: string;
  readonly comment?: string;
  /** The members to count in place of the visible nodes. */
  readonly members?: Expr | undefined;
}

function withQuorum(
  file: FileFacts,
  at: Expr,
  project: Project,
  remedy: Remedy,
  edit: (check: string) => TextEdit | readonly TextEdit[] | undefined,
) {
  const { title, request, comment, members } = remedy;
  const size = clusterSizeAt(file, at, project);
  const quorum = quorumCheck(file, at, size, members ? 'collection' : 'visible');
  const lines = ['# Only one side of a partition has a majority.', ...(comment ? [`# ${comment}`] : []), quorum.definition];
  const edits = [edit(quorum.call(members && codeOf(file, members.range)))].flat();
  return suggest(titleWith(title, size.request, request), ...edits, addFunction(file, at, lines.join('\n')));
}

/** For `node() == hd(nodes)`, and for a `case` that asks the same. */
export function firstNodeSuggestions(file: FileFacts, e: Expr, project: Project): readonly Suggestion[] {
  return withQuorum(file, e, project, { title: 'Lead only while a majority is visible' }, (check) => {
    if (e.kind === 'case') return guardedCase(file, e, check);
    const parent = parentOf(file, e);
    if (e.kind !== 'binary' || (parent?.kind === 'clause' && parent.guard === e)) return undefined;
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
export function namedLeaderSuggestions(file: FileFacts, value: Expr, { collection }: Pick, project: Project): readonly Suggestion[] {
  // The caller owns the membership and may read `nil` as "keep the leader", so the check belongs there.
  if (areGiven(collection)) return [];
  const clause = functionClauseOf(file, value);
  const head = reelectingHead(file, value);
  if (head) {
    const title = 'Elect on every :nodeup and :nodedown, only with a majority';
    return withQuorum(file, value, project, { title }, (check) => [head, conditional(file, value, check)]);
  }
  const isInScope = functionClauseOf(file, collection) === clause && /^(?:field|variable)$/.test(collection.kind);
  const isStored = parentOf(file, value)?.kind === 'pair' || clause?.def.name.startsWith('handle_');
  const remedy = {
    title: 'Pick a leader only with a majority, else nil',
    members: isInScope && losesMembers(file, collection) ? collection : undefined,
    ...(isStored && {
      request: 'elect whenever a node joins or leaves',
      comment: 'Re-elect when a node joins or leaves. Otherwise an isolated leader stays, and nil persists after healing.',
    }),
  };
  return withQuorum(file, value, project, remedy, (check) => conditional(file, value, check));
}

/**
 * Makes a clause for `:nodedown` take every `:nodeup` and `:nodedown`, so that a cut-off leader steps down and a healed cluster agrees again.
 * Only where the clause does nothing but store the leader, and no other clause handles these messages.
 */
function reelectingHead(file: FileFacts, value: Expr): TextEdit | undefined {
  const own = functionClauseOf(file, value);
  if (own?.def.name !== 'handle_info' || own.clause.guard) return undefined;
  const { patterns, body } = own.clause;
  const [message, state] = patterns;
  const [result, ...more] = statementsOf(body);
  const update = result?.kind === 'tuple' && tagOf(result) === 'noreply' && result.items.length === 2 ? result.items[1] : undefined;
  const onlyStores = more.length === 0 && update?.kind === 'map' && update.pairs.length === 1 && update.pairs[0]?.value === value;
  const name = variableOf(state);
  const readsOnlyState = [...descendants(body)].every((e) => e.kind !== 'variable' || e.name === name);
  const handlers = own.def.clauses.filter(({ clause }) => clause.patterns.some((p) => namesTag(p, 'nodedown') || namesTag(p, 'nodeup')));
  const getsBoth = callsTo(file, [':net_kernel.monitor_nodes/1'], own.def.module).length > 0;
  if (!message || !state || !name || !onlyStores || !readsOnlyState || !getsBoth) return undefined;
  if (handlers.length !== 1 || handlers[0] !== own || file.text[state.range.end] !== ')') return undefined;
  const range = { start: message.range.start, end: state.range.end + 1 };
  return replace(range, `{event, _node}, ${name}) when event in [:nodeup, :nodedown]`);
}

/** For the list of candidates. */
export function candidatesSuggestions(file: FileFacts, nodes: Expr, project: Project): readonly Suggestion[] {
  if (statementOf(file, nodes) !== nodes && parentOf(file, nodes)?.kind !== 'match') return [];
  return withQuorum(
    file,
    nodes,
    project,
    { title: 'List candidates only with a majority, else []', request: 'clear the leader on []' },
    (check) => conditional(file, nodes, check, '[]'),
  );
}

function conditional(file: FileFacts, value: Expr, check: string, otherwise?: string): TextEdit {
  const code = codeOf(file, value.range);
  const branches = `do: ${code}${otherwise ? `, else: ${otherwise}` : ''}`;
  const isNested =
    parentOf(file, value)?.kind === 'pair' || /\bdo:\s*$/.test(file.text.slice(Math.max(0, value.range.start - 40), value.range.start));
  if (isNested && !code.includes('\n')) return replaceCode(file, value.range, `if(${check}, ${branches})`);
  const block = elixir`
    if ${check} do
      ${code}`;
  return replaceCode(file, value.range, `${block}${otherwise ? `\nelse\n  ${otherwise}` : ''}\nend`);
}
