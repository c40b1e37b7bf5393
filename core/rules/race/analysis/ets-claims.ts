/** Finds non-atomic ETS claims: code checks a row's state (say `:free`), then sets another without checking that it is unchanged. */

import type { Code } from '../../../analysis/summaries/project-code';
import { pathInPatternOf } from '../../../analysis/values/bindings';
import { definitionOf, dependsOn, precedes, sameValue } from '../../../analysis/values/data-flow';
import { constantOf } from '../../../analysis/values/evaluation/evaluate';
import { ancestorsOf, callsTo, exprsIn, type FileFacts, functionClauseOf, parentOf } from '../../../elixir/facts';
import { bothOrders, type Call, descendants, type Expr, tupleItems } from '../../../elixir/ir';
import { noteDepth } from '../../../incremental/caps';
import { contains } from '../../../text/positions';
import { rowWrittenBy } from './ets-columns';
import { returnsSuccessAndFailure } from './ets-conditional-inserts';

export interface EtsRowClaim {
  readonly asked: Call;
  readonly write: Call;
  readonly table: Expr;
}

const etsReadFunctions = ['select', 'match', 'match_object', 'tab2list', 'lookup'].map((name) => `:ets.${name}`);

/** The number of reads before a write that are considered as its source. */
const maxReads = 6;

export function etsRowClaimsIn(code: Code, file: FileFacts): readonly EtsRowClaim[] {
  return callsTo(file, [':ets.insert/2', ':ets.update_element/3']).flatMap((write) => {
    const [clause, [table, given]] = [functionClauseOf(file, write), write.args];
    if (!clause || !table || !given) return [];
    const key = write.name === 'insert' ? tupleItems(definitionOf(file, given))[0] : given;
    const reads = callsTo(file, etsReadFunctions, { ids: { start: clause.ids.start, end: write.id } });
    const asked = reads.slice(-maxReads).find((read) => {
      const [from, by] = read.args;
      if (!key || !from || !sameValue(file, from, table) || !precedes(file, read, write)) return false;
      if (!(read.name === 'lookup' && by ? sameValue(file, by, key) : dependsOn(file, key, read))) return false;
      const columns = rowWrittenBy(code, file, write)?.columns;
      return columnTestsBefore(file, read, write).some(([at, state]) => {
        const [old, value] = [constantOf(file, state), columns?.get(at)];
        // After a lookup by key, count the write only if it stores a non-constant value, such as an owner, or the function returns success
        // or failure.
        if (read.name === 'lookup' && constantOf(file, value) !== undefined && !returnsSuccessAndFailure(clause.clause.body)) return false;
        return at > 0 && value && /^:(?!_$|"?\$)/.test(old ?? '') && constantOf(file, value) !== old && !dependsOn(file, value, read);
      });
    });
    if (!asked && reads.length > maxReads) noteDepth(`it checks only the last ${maxReads} reads before a write`);
    return asked ? { asked, write, table } : [];
  });
}

type ColumnTest = readonly [column: number, value: Expr];

/**
 * Returns the values that columns are tested against between the read and the write: in a match specification, a pattern or a condition.
 */
function columnTestsBefore(file: FileFacts, read: Call, write: Call): readonly ColumnTest[] {
  const [, given] = read.name === 'lookup' ? [] : read.args;
  const spec = given && definitionOf(file, given);
  const [head, guards] = spec?.kind === 'list' ? tupleItems(spec.items[0]) : [spec];
  const equalities = guards ? [...descendants(guards)].map((e) => tupleItems(e, 3)).filter(([operator]) => isEquality(operator)) : [];
  const ofSpec = tupleItems(head).map(
    (item, at): ColumnTest => [at, equalities.find(([, left]) => left && sameValue(file, left, item))?.[2] ?? item],
  );
  const between = [...exprsIn(file, { ids: { start: read.id, end: write.id } }), ...ancestorsOf(file, write)];
  const ofCode = between.flatMap((e): readonly ColumnTest[] => {
    if (e.range.start > write.range.start) return [];
    if (e.kind === 'binary' && /^===?$/.test(e.operator))
      return bothOrders(e).flatMap(([column, value]): ColumnTest[] => {
        const last = pathInPatternOf(file, column).at(-1);
        return last?.step === 'tuple' && dependsOn(file, column, read) ? [[last.index, value]] : [];
      });
    const holder = e.kind === 'clause' && contains(e.range, write.range) ? parentOf(file, e) : undefined;
    const [pattern, value] =
      e.kind === 'arrow' ? [e.pattern, e.value] : e.kind === 'clause' && holder?.kind === 'case' ? [e.patterns[0], holder.subject] : [];
    if (!value || definitionOf(file, value) !== read) return [];
    return tupleItems(pattern?.kind === 'list' ? pattern.items[0] : pattern).map((item, at) => [at, item]);
  });
  return [...ofSpec, ...ofCode];
}

const isEquality = (e: Expr | undefined): boolean => e?.kind === 'atom' && /^=:?=$/.test(e.value);
