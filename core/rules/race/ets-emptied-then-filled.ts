import { callSiteOf } from '../../analysis/calls/call-graph';
import { isInOwnProcess } from '../../analysis/processes/entry-points';
import { findOnEveryCallPath } from '../../analysis/solver/call-paths';
import { definitionOf, exprsRunBy, precedes } from '../../analysis/values/data-flow';
import { constantOf } from '../../analysis/values/evaluation/evaluate';
import { originsOf } from '../../analysis/values/origins';
import { callsIn, callsTo, type FileFacts, type FunctionClause, functionClauseOf, onceFor } from '../../elixir/facts';
import type { Call, Expr } from '../../elixir/ir';
import type { Rule } from '../../lint/rule';
import { isAtStart } from '../../project/usage/startup';
import { tableCreationOf } from './analysis/stores';
import { refillSuggestions } from './edits/ets';

export default {
  id: 'ets-emptied-then-filled',
  summary: 'An ETS table is cleared and refilled while other processes read it.',
  category: 'consistency',
  severity: 'info',
  hasSuggestions: true,
  whyNoEdit: 'The edit needs one plain `:ets.insert`, or a loop of one, that follows the deletion in the same block.',
  triggers: { calls: [':ets.delete_all_objects/1'] },

  *check(file, { project }) {
    const told = new Set<FunctionClause>();
    const seen = new Map<FunctionClause, Set<string | Call>>();
    for (const clear of callsTo(file, [':ets.delete_all_objects/1'])) {
      const clause = functionClauseOf(file, clear);
      if (!clause || told.has(clause)) continue;
      // Check each table once per clause: if no refill follows the first clear, none follows the second.
      const before = seen.get(clause) ?? new Set();
      const tables = tablesOf(file, clear).filter((table) => !before.has(table));
      seen.set(clause, before);
      for (const table of tables) before.add(table);
      const fill = tables.length > 0 ? findRefillAfter(file, clause, tables, clear) : undefined;
      const read = fill && tables.flatMap((table) => nonOwnerReadByTable(file).get(table) ?? [])[0];
      const site = read && project && callSiteOf(file, clear);
      // Skip a refill that runs only at process start, when the table is presumably empty anyway.
      if (!fill || !read || (site && findOnEveryCallPath(project.code, site, isAtStart))) continue;
      told.add(clause);
      yield {
        range: clear.range,
        message:
          'Non-atomic ETS refresh: readers see missing rows between this delete and the last insert. Insert the new rows first, then delete the stale ones.',
        suggestions: () => refillSuggestions(file, clear, fill),
        related: [
          { message: 'The table is refilled here.', range: fill.range },
          { message: 'Other processes read the table here.', range: read.range },
        ],
      };
    }
  },
} satisfies Rule;

const etsReadFunctions = 'lookup lookup_element member select select_count match match_object tab2list foldl first last'
  .split(' ')
  .map((name) => `:ets.${name}`);
const etsInsertFunctions = [':ets.insert/2', ':ets.insert_new/2'];

/** Identifies the tables that a call may access: by constant name, or else by their `:ets.new` call. */
function tablesOf(file: FileFacts, { args: [table] }: Call): readonly (string | Call)[] {
  const names = table ? constantTableNamesOf(file, table) : [];
  const created = table && names.length === 0 ? tableCreationOf(file, table) : undefined;
  return created ? [created] : names;
}

const constantTableNamesOf = (file: FileFacts, table: Expr): readonly string[] =>
  originsOf(file, table).flatMap((origin) => (origin.kind === 'constant' && constantOf(file, origin.at)) || []);

/** Maps each table to its first read outside the owner process, skipping clauses that also insert into it, as on a cache miss. */
const nonOwnerReadByTable = onceFor((file: FileFacts): ReadonlyMap<string | Call, Call> => {
  const found = new Map<string | Call, Call>();
  const filledBy = onceFor(
    (clause: FunctionClause) => new Set(callsTo(file, etsInsertFunctions, clause).flatMap((insert) => tablesOf(file, insert))),
  );
  for (const read of callsTo(file, etsReadFunctions)) {
    const clause = functionClauseOf(file, read);
    const tables = tablesOf(file, read).filter((table) => !found.has(table) && !(clause && filledBy(clause).has(table)));
    if (tables.length > 0 && !isInOwnProcess(file, read)) for (const table of tables) found.set(table, read);
  }
  return found;
});

/** Finds a bulk insert into one of the tables after `clear`, in the same clause or in a function that it calls. */
function findRefillAfter(file: FileFacts, clause: FunctionClause, tables: readonly (string | Call)[], clear: Call): Call | undefined {
  const later = callsIn(file, clause).filter((call) => precedes(file, clear, call));
  const inserts = exprsRunBy(file, later).flatMap((e) => (e.kind === 'call' && insertsIn(file).has(e) ? e : []));
  return inserts
    .sort((a, b) => a.range.start - b.range.start)
    .find((insert) => insertsManyRows(file, insert) && tablesOf(file, insert).some((table) => tables.includes(table)));
}

const insertsIn = onceFor((file: FileFacts): ReadonlySet<Call> => new Set(callsTo(file, etsInsertFunctions)));

/** Whether the insert may write several rows: it is not given a single tuple, or runs in a loop. */
function insertsManyRows(file: FileFacts, insert: Call): boolean {
  const rows = insert.args[1] && definitionOf(file, insert.args[1]);
  return rows?.kind !== 'tuple' || exprsRunInLoops(file).has(insert);
}

const exprsRunInLoops = onceFor((file: FileFacts) => {
  const loops = file.exprs.filter(({ kind }) => kind === 'fn' || kind === 'for');
  return new Set(exprsRunBy(file, loops));
});
