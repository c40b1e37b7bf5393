/** Finds tables whose rows are replaced in one transaction, so that other nodes never see them empty. */

import { type CallSite, placeOf } from '../../../analysis/calls/call-graph';
import { compositionOf, extendAcrossFiles } from '../../../analysis/calls/value-composition';
import type { Code } from '../../../analysis/summaries/project-code';
import { dependenciesInFileOf, exprsRunBy } from '../../../analysis/values/data-flow';
import { collect, type FileFacts } from '../../../elixir/facts';
import { hasAnyEffect } from '../../../libraries/functions';
import { isRepoCall } from './commits';

/** Whether the wipe's transaction fills the table again. Rows that depend on the node do not replace those of other nodes. */
export function isRefilled(code: Code, wipe: CallSite): boolean {
  const { path, range } = placeOf(wipe);
  return code
    .gatherIn(path, refilledWipesIn)
    .some(({ start, rows }) => start === range.start && !extendAcrossFiles(code, rows).calls.some((name) => perNodeCallPattern.test(name)));
}

const perNodeCallPattern =
  /^(?:Kernel\.node|Node\.self|:erlang\.node|:(?:inet|net)\.gethostname|:net_adm\.localhost|System\.(?:get|fetch)_env!?)$/;

/** Returns the `delete_all` calls whose transaction also inserts rows of that schema, with the inputs of those rows. */
const refilledWipesIn = (file: FileFacts) =>
  collect(file.exprs, (transaction) => {
    if (transaction.kind !== 'call' || !hasAnyEffect(transaction, 'transaction')) return [];
    const calls = exprsRunBy(file, transaction.args).filter((e) => e.kind === 'call');
    const inserts = calls.filter((call) => hasAnyEffect(call, 'inserts rows'));
    // A schema that only supplies a value, such as the number of deleted rows, is not inserted.
    const inserted = inserts.flatMap(({ args: [row] }) =>
      row ? dependenciesInFileOf(file, row, (e) => e.kind === 'call' && isRepoCall(e)) : [],
    );
    const schemas = new Set(inserted.map((e) => (e.kind === 'alias' ? e.name : e.kind === 'call' ? e.module : undefined)));
    return calls.flatMap(({ name, callee, args: [table] }) =>
      name === 'delete_all' && table?.kind === 'alias' && schemas.has(table.name)
        ? { start: callee.start, rows: compositionOf(file, inserts) }
        : [],
    );
  });
