import { callSitesIn, defineCallSearch, libraryEntryOf, placeOf } from '../../analysis/calls/call-graph';
import { roleOf } from '../../analysis/sources/file-role';
import { type Code, codeAround } from '../../analysis/summaries/project-code';
import type { Step } from '../../analysis/summaries/summary';
import { callsAt, functionClauseOf } from '../../elixir/facts';
import { libraryFunctions } from '../../libraries/functions';
import type { Rule } from '../../lint/rule';
import { contains } from '../../text/positions';
import { findOnEveryStart, isContinuedConditionally } from './analysis/cold-start';

export default {
  id: 'rows-wiped-at-start',
  summary: 'A process deletes all rows of a shared database table when it starts.',
  category: 'consistency',
  severity: 'info',
  whyNoEdit: 'The code does not show which rows are stale, and deleting by node needs a column for it and stable node names.',
  triggers: {
    words: ['init', 'handle_continue', 'start'],
    when: ({ reaches }) => reaches([tableWipeSearch.word], { from: ['init', 'handle_continue', 'start'] }),
  },

  *check(file, { project }) {
    // A SQLite database is local to the node, not shared.
    if (roleOf(file.path) !== 'production' || ['exqlite', 'esqlite'].some((name) => project?.dependencies.has(name))) return;
    const code = codeAround(file, project);
    for (const e of file.exprs) {
      if (e.kind !== 'call' || !startCallbackPattern.test(functionClauseOf(file, e)?.def.callback ?? '')) continue;
      const wipe = callSitesIn(file, e)
        .map((site) => findOnEveryStart(tableWipeSearch, code, site))
        .find(Boolean);
      if (!wipe || isContinuedConditionally(code, file, e)) continue;
      const place = placeOf(wipe);
      // A wipe in a callback, as that of a transaction, is reported at its own call. A capture has none.
      const isInside = place.path === file.path && contains(e.range, place.range);
      if (isInside && callsAt(file, place.range.start).some((call) => call !== e)) continue;
      yield {
        range: e.callee,
        message:
          "Shared table wiped at startup: every start or restart of this process deletes rows that other nodes still use. Delete only this node's rows, or stale ones.",
        ...((place.path !== file.path || place.range.start !== e.range.start) && {
          related: [{ message: 'The rows are deleted here.', ...place }],
        }),
      };
    }
  },
} satisfies Rule;

const startCallbackPattern = /^(?:Application\.start\/2|GenServer\.(?:init\/1|handle_continue\/2))$/;

const tableWipeSearch = defineCallSearch(/delete_all|clear_table|truncate|delete\s+from/i, isWipe);

/** Whether the call deletes every row of a table. */
function isWipe(code: Code, { calls, args }: Step): boolean {
  if (libraryFunctions.get(calls)?.does === 'empties store') return true;
  const [source] = args;
  if (calls.endsWith('.delete_all') && libraryEntryOf(code, { calls })?.does === 'changes rows')
    return /^[A-Z]/.test(source?.constant ?? '');
  return /query!?$/.test(calls) && args.some(({ constant = '' }) => deleteAllSql.test(constant));
}

/** Matches `TRUNCATE`, and `DELETE FROM` without a condition. */
const deleteAllSql = /\b(?:delete\s+from\s+[\w."]+\s*(?:;|$)|truncate\s)/i;
