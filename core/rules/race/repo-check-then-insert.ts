import { callSitesIn, placeOf, stepAt } from '../../analysis/calls/call-graph';
import { externalRequestSearch } from '../../analysis/calls/external-effects';
import { ownProcessGuardOf, rankRaceFinding } from '../../analysis/ranking';
import { guardAt } from '../../analysis/stores/guards';
import { transactionAround } from '../../analysis/stores/locks';
import { lookUpDefinitionData, perFunction } from '../../analysis/summaries/descriptions';
import { type Code, codeAround, onceInCode } from '../../analysis/summaries/project-code';
import { bodiesOf, exprsRunBy } from '../../analysis/values/data-flow';
import { type FileFacts, functionClauseOf } from '../../elixir/facts';
import type { Expr } from '../../elixir/ir';
import type { Rule } from '../../lint/rule';
import { type Uniqueness, uniquenessIn } from '../../project/indexes';
import type { ProjectFacts } from '../../project/project';
import { lacksUniqueConstraint, mayAbortTransaction } from './analysis/refused-inserts';
import { stakeOfInsert } from './analysis/repeated-steps';
import { type ConditionalInsert, conditionalInserts, repoInsertPattern, repoLookupPattern } from './analysis/repo-conditional-inserts';
import { databaseOf } from './analysis/repos';
import { fieldOf } from './analysis/row-checks';
import { schemasDefinedIn } from './analysis/schemas';
import { upsertOrRetrySuggestions } from './edits/upsert';

export default {
  id: 'repo-check-then-insert',
  summary: 'A row is inserted after a lookup finds none, and two requests can both find none.',
  category: 'consistency',
  severity: 'warning',
  hasSuggestions: true,
  whyNoEdit:
    'The edit needs a unique index on exactly the columns of the lookup, and a plain insert that can become an upsert or start over.',
  triggers: { words: ['Repo'], when: ({ reaches }) => reaches([repoInsertPattern, repoLookupPattern], { hops: 2 }) },

  *check(file, { project }) {
    const code = codeAround(file, project);
    for (const found of conditionalInserts(file, project)) {
      const { asked, insert, raises, isUpsert, isByQuery, hasSavepoint } = found;
      const clause = functionClauseOf(file, insert);
      if (!clause) continue;
      const { table, key } = lookUpDefinitionData(file, project?.code, found.schema, schemasDefinedIn) ?? {};
      const added = lookUpDefinitionData(file, project?.code, { module: found.repo, name: 'prepare_query', arity: 3 }, columnsNamedIn);
      const index = uniquenessOf(project, table, found, key?.name, added);
      const isSafe = index && index.kind !== 'partial' && index.kind !== 'other' ? index.kind === 'unique' : undefined;
      const isRescued = callSitesIn(file, insert).some((site) => stepAt(site).under.includes('rescue'));
      // Ecto turns the violation into an error only if the changeset declares the constraint.
      const isHandled = isSafe !== false && (isRescued || !(raises || (isSafe && lacksUniqueConstraint(code, file, insert))));
      const aborts =
        isHandled &&
        !isUpsert &&
        !hasSavepoint &&
        databaseOf(file, project, asked) === 'Postgres' &&
        mayAbortTransaction(code, file, insert);
      const refused = isHandled && !aborts ? guardAt(file, insert, duplicateRefusedMessage(isSafe)) : undefined;
      // `prepare_query/3` may filter by the index's other columns in code that is not analysed.
      const isCertain =
        isSafe === false && !isByQuery && !(index?.kind === 'wider' && project?.code.functionsNamed(`${found.repo}.prepare_query`)[0]);
      const isLong = isCertain && hasRequestInRaceWindow(code, file, clause.clause.body, found);
      const stake = isCertain ? stakeOfInsert(file, project, found) : undefined;
      // `FOR UPDATE` locks nothing where the lookup finds no row.
      const race = { write: insert, checked: [asked], stake, isProtectedBy: (locked: string) => locked !== found.schema };
      yield rankRaceFinding(file, project, race, {
        range: insert.callee,
        silencedBy: isUpsert
          ? guardAt(file, insert, 'With `on_conflict:` the database decides between two inserts.')
          : (refused ?? ownProcessGuardOf(file, insert)),
        ...(!isLong && { severity: 'info' as const }),
        message: `Check-then-insert race: ${aborts ? abortConsequence(isSafe) : consequenceOf(index, isByQuery)}`,
        // An upsert needs a non-partial unique index on the lookup columns. Without one, PostgreSQL rejects every insert.
        suggestions: () =>
          isByQuery || ((project || index) && index?.kind !== 'unique')
            ? []
            : upsertOrRetrySuggestions(file, project, { ...found, columns: index?.columns ?? found.columns }, index !== undefined),
        related: [{ message: 'The row is looked up here.', range: asked.callee }],
        ...(project && { unless: callSitesIn(file, insert).map((call) => ({ unless: 'only scripts run it', call }) as const) }),
      });
    }
  },
} satisfies Rule;

const duplicateRefusedMessage = (isUnique: boolean | undefined): string =>
  `${isUnique ? 'A unique index refuses' : 'The migrations do not rule out a constraint that refuses'} the second row, and no crash on that was found.`;

/** Whether an external request between the lookup and the insert or commit widens the race window from microseconds to seconds. */
function hasRequestInRaceWindow(code: Code, file: FileFacts, body: Expr, { asked, insert }: ConditionalInsert): boolean {
  const until = transactionAround(file, insert)?.range.end ?? insert.range.start;
  const starts = requestOffsetsCache(code, body, () =>
    callSitesIn(file, body).flatMap((site) => (externalRequestSearch(code, site) ? placeOf(site).range.start : [])),
  );
  return starts.some((start) => start > asked.callee.start && start < until && start !== insert.callee.start);
}

const requestOffsetsCache = onceInCode<Expr, readonly number[]>();

/** Returns, per function, the field names and atoms that it or its same-file callees mention. */
const columnsNamedIn = (file: FileFacts) =>
  perFunction(file, (def) => exprsRunBy(file, bodiesOf(def)).flatMap((e) => fieldOf(file, e) ?? (e.kind === 'atom' ? e.value : [])));

/**
 * Returns how a unique index covers the lookup columns. A lookup by "id" or by the schema's primary key (parameter `key`) counts as unique.
 * `added` are columns that `prepare_query/3` may filter by.
 */
function uniquenessOf(
  project: ProjectFacts | undefined,
  table: string | undefined,
  { columns, isNarrowed }: ConditionalInsert,
  key: string | undefined,
  added: readonly string[] = [],
): Uniqueness | undefined {
  if (table === undefined || !columns) return undefined;
  if (columns.includes('id') || (key !== undefined && columns.includes(key))) return { kind: 'unique', columns: [key ?? 'id'] };
  const found = project && uniquenessIn(project, table, columns);
  if (!project || found?.kind !== 'wider') return found;
  // The query, or the repo's `prepare_query/3`, may filter by the index's other columns.
  return isNarrowed || uniquenessIn(project, table, [...columns, ...added])?.columns ? { kind: 'other' } : found;
}

const abortConsequence = (isUnique: boolean | undefined): string =>
  isUnique
    ? 'two requests can both find no row, and the second insert aborts its transaction. Pass `on_conflict:`.'
    : 'if two requests find no row, the second insert aborts its transaction or adds a duplicate. Pass `on_conflict:`, with a unique index.';

function consequenceOf(index: Uniqueness | undefined, isByQuery: boolean): string {
  switch (index?.kind) {
    case 'none':
      return `two requests can both insert the row${isByQuery ? '' : ', and later lookups raise on the duplicate'}. Add a unique index, and pass \`on_conflict:\`.`;
    case 'wider':
      return 'the unique index has more columns than the lookup, so two requests that differ in those both insert. Narrow the index, or take a lock.';
    case 'partial':
      return 'two requests can both find no row, and the unique index covers only some rows. Pass `on_conflict:`, with its condition in the target.';
    case 'unique':
      return 'two requests can both find no row, and the second insert raises. Pass `on_conflict:`, or handle the error of the unique constraint.';
    case 'other':
    case undefined:
      return 'two requests can both find no row, and the second insert raises or adds a duplicate. Pass `on_conflict:`, with a unique index.';
  }
}
