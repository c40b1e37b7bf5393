import { findIn, spotsIn, stepAt } from '../../analysis/calls/call-graph';
import { requests } from '../../analysis/calls/external-effects';
import { isInOwnProcess } from '../../analysis/processes/entry-points';
import { described } from '../../analysis/summaries/descriptions';
import { codeAround } from '../../analysis/summaries/project-code';
import { ancestorsOf, type FileFacts, type FunctionClause, functionClauseOf } from '../../elixir/facts';
import type { Call } from '../../elixir/ir';
import type { Rule } from '../../lint/rule';
import { isUnique } from '../../project/indexes';
import type { ProjectFacts } from '../../project/project';
import { statementsIn, transactionOf } from './analysis/commits';
import { holdsRowLock } from './analysis/repo';
import { type ConditionalInsert, conditionalInserts, insertText, searchText } from './analysis/repo-conditional-inserts';
import { schemasDefinedIn } from './analysis/schemas';
import { upsertSuggestions } from './edits/upsert';

export default {
  id: 'repo-check-then-insert',
  summary: 'A row is inserted after a lookup finds none, and two requests can both find none.',
  category: 'consistency',
  severity: 'warning',
  hasSuggestions: true,
  triggers: { words: ['Repo'], when: ({ reaches }) => reaches([insertText, searchText], { hops: 1 }) },

  *check(file, { project }) {
    for (const found of conditionalInserts(file, project)) {
      const { asked, insert, raises } = found;
      const clause = functionClauseOf(file, insert);
      if (!clause || holdsRowLock(clause.clause) || isInOwnProcess(file, insert)) continue;
      const { table, key } = described(file, project?.code, found.schema, schemasDefinedIn) ?? {};
      const isSafe =
        table === undefined || !found.columns ? undefined : isKey(found.columns, key?.name) || isUnique(project, table, found.columns);
      const isRescued = spotsIn(file, insert).some((spot) => stepAt(spot).under.includes('rescue'));
      if (isSafe !== false && (isRescued || !raises)) continue;
      const isLong = isSafe === false && waitsMeanwhile(file, clause, found, project);
      yield {
        range: insert.callee,
        ...(!isLong && { severity: 'info' as const }),
        message:
          isSafe === false
            ? 'Check-then-insert race: two requests can both insert the row, and later lookups raise on the duplicate. Add a unique index, and pass `on_conflict:`.'
            : `Check-then-insert race: two requests can both find no row, and the second insert raises${isSafe ? '' : ' or adds a duplicate'}. Pass \`on_conflict:\`${isSafe ? '' : ', with a unique index'}.`,
        suggestions: () => upsertSuggestions(file, project, insert, found.columns, isSafe !== false),
        related: [{ message: 'The row is looked up here.', range: asked.callee }],
        ...(project && { unless: spotsIn(file, insert).map((call) => ({ unless: 'only scripts run it', call }) as const) }),
      };
    }
  },
} satisfies Rule;

/** Whether the second request has seconds and not microseconds: another system is asked between the look-up and the insert, or before the commit. */
function waitsMeanwhile(
  file: FileFacts,
  { clause }: FunctionClause,
  { asked, insert }: ConditionalInsert,
  project: ProjectFacts | undefined,
): boolean {
  const code = codeAround(file, project);
  const transaction = [...ancestorsOf(file, insert)].find((e) => e.kind === 'call' && transactionOf(file, e).length > 0);
  const until = transaction?.range.end ?? insert.range.start;
  return statementsIn(clause.body)
    .flatMap((call) => (call === transaction ? transactionOf(file, call as Call).flatMap(({ body }) => statementsIn(body)) : [call]))
    .some(
      (call) => call.range.start > asked.range.start && call.range.start < until && call !== insert && findIn(requests, code, file, call),
    );
}

/** Whether one of the columns is the primary key: `id`, as `Repo.get` calls it, or that of `@primary_key {:code, :string, []}`. */
const isKey = (columns: readonly string[], key: string | undefined): boolean =>
  columns.includes('id') || (key !== undefined && columns.includes(key));
