/** Suggestions for a leader that is picked from the visible nodes: there is none without a majority of the configured nodes. */

import { type FileFacts, parentOf } from '../../../elixir/facts';
import type { Case, Expr } from '../../../elixir/ir';
import { insertAt } from '../../../lint/fix';
import { addFunction, codeOf, elixir, freshName, replaceCode, statementOf, suggest } from '../../../lint/rewrite';
import type { Suggestion } from '../../../lint/rule';
import type { ProjectFacts } from '../../../project/project';
import type { TextEdit } from '../../../text/positions';
import { clusterSizeAt, quorumCheck } from './cluster-size';

type Project = ProjectFacts | undefined;

function withQuorum(file: FileFacts, at: Expr, project: Project, title: string, edit: (check: string) => TextEdit | undefined) {
  const size = clusterSizeAt(file, at, project);
  const quorum = quorumCheck(file, at, size);
  const helper = addFunction(file, at, `# Only one side of a partition has a majority.\n${quorum.definition}`);
  return suggest(title + size.note, edit(quorum.call()), helper);
}

/** For `node() == hd(nodes)`, and for a `case` that asks the same. */
export function firstNodeSuggestions(file: FileFacts, e: Expr, project: Project): readonly Suggestion[] {
  return withQuorum(file, e, project, 'Lead only while a majority is visible', (check) => {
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
export function namedLeaderSuggestions(file: FileFacts, value: Expr, project: Project): readonly Suggestion[] {
  return withQuorum(file, value, project, 'Pick a leader only with a majority, else nil', (check) => conditional(file, value, check));
}

/** For the list of candidates. */
export function candidatesSuggestions(file: FileFacts, nodes: Expr, project: Project): readonly Suggestion[] {
  if (statementOf(file, nodes) !== nodes && parentOf(file, nodes)?.kind !== 'match') return [];
  return withQuorum(file, nodes, project, 'List candidates only with a majority, else []', (check) =>
    conditional(file, nodes, check, '[]'),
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
