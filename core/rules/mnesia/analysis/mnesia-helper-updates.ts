/** Lost updates whose dirty read or dirty write stands in a helper function of the module. */

import { boundTo, parameterOf } from '../../../analysis/values/bindings';
import { definitionOf, dependenciesOf, inputsOf, localCallsOf, reachedFrom, resultsOf } from '../../../analysis/values/data-flow';
import { callsTo, type FileFacts, type FunctionDef, functionClauseOf, groupBy } from '../../../elixir/facts';
import { type Call, type Expr, tupleItems } from '../../../elixir/ir';
import { isMadeFrom, type RowUpdate, rowReads, sameTerm } from './mnesia';

export function helperUpdates(file: FileFacts): readonly RowUpdate[] {
  const reads = rowReads(file).filter(({ call, key }) => key && call.name.startsWith('dirty_'));
  const sites = new Map(reads.map((read) => [read.call as Expr, { ...read, site: read.call }]));
  for (const [own, each] of groupBy(reads, ({ call }) => functionClauseOf(file, call))) {
    const returned = reachedFrom(own ? resultsOf(own.clause.body) : [], (e) => inputsOf(file, e));
    const read = each.find(({ call }) => returned.has(call));
    if (own?.def.clauses.length === 1 && read) for (const site of localCallsOf(file, own.def)) sites.set(site, { ...read, site });
  }
  const helpers = new Set<FunctionDef>();
  return callsTo(file, [':mnesia.dirty_write/1', ':mnesia.dirty_write/2']).flatMap((write) =>
    sitesOf(file, write, helpers).flatMap(({ site, record }): readonly RowUpdate[] => {
      const value = record?.kind === 'variable' ? boundTo(file, record) : record;
      const read = value && [...dependenciesOf(file, value)].flatMap((e) => sites.get(e) ?? [])[0];
      if (!read || (read.site === read.call && site === write) || !isMadeFrom(file, value, read.site)) return [];
      const row = definitionOf(file, value);
      const table = write.args.length === 2 ? write.args[0] : tupleItems(row)[0];
      if (table && !(read.table && sameTerm(file, table, read.table))) return [];
      const helped = [...(read.site === read.call ? [] : [read.call]), ...(site === write ? [] : [write])];
      return [{ read: read.site, write: site, kind: 'dirty', table: read.table, sets: undefined, helped }];
    }),
  );
}

/** The calls of a function that writes the row that it is given, for its first such write; or else the write itself. */
function sitesOf(
  file: FileFacts,
  write: Call,
  seen: Set<FunctionDef>,
): readonly { readonly site: Call; readonly record: Expr | undefined }[] {
  const record = write.args.at(-1);
  const at = record && parameterOf(file, record);
  const def = functionClauseOf(file, write)?.def;
  if (def?.clauses.length !== 1 || at === undefined) return [{ site: write, record }];
  if (seen.has(def)) return [];
  seen.add(def);
  return localCallsOf(file, def).map((site) => ({ site, record: site.args[at] }));
}
