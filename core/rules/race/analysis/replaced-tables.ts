/** Finds tables whose rows are replaced in one transaction, so that other nodes never see them empty. */

import { dependenciesInFileOf, exprsRunBy } from '../../../analysis/values/data-flow';
import { isOwnNodeCall } from '../../../analysis/values/known-functions';
import { collect, type FileFacts } from '../../../elixir/facts';
import { hasAnyEffect } from '../../../libraries/functions';
import { isRepoCall } from './commits';

/**
 * Returns the offsets of the `delete_all` calls whose transaction also inserts rows of that schema. Rows that depend on `node()` do not
 * replace those of other nodes.
 */
export const refilledWipesIn = (file: FileFacts): readonly number[] =>
  collect(file.exprs, (transaction): readonly number[] => {
    if (transaction.kind !== 'call' || !hasAnyEffect(transaction, 'transaction')) return [];
    const calls = exprsRunBy(file, transaction.args).filter((e) => e.kind === 'call');
    const inserts = calls.filter((call) => hasAnyEffect(call, 'inserts rows'));
    if (inserts.some((call) => dependenciesInFileOf(file, call).some(isOwnNodeCall))) return [];
    // A schema that only supplies a value, such as the number of deleted rows, is not inserted.
    const inserted = inserts.flatMap(({ args: [row] }) =>
      row ? dependenciesInFileOf(file, row, (e) => e.kind === 'call' && isRepoCall(e)) : [],
    );
    const schemas = new Set(inserted.map((e) => (e.kind === 'alias' ? e.name : e.kind === 'call' ? e.module : undefined)));
    return calls.flatMap(({ name, callee, args: [table] }) =>
      name === 'delete_all' && table?.kind === 'alias' && schemas.has(table.name) ? callee.start : [],
    );
  });
