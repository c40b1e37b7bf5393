/** Resolves the variables of an ETS match specification to the values inserted into those columns. */

import { definitionOf } from '../../../analysis/values/data-flow';
import { valuesPassedIntoPort } from '../../../analysis/values/flow/backward';
import { everything, everythingButFields, type Selectors, type ValuePart } from '../../../analysis/values/flow/parts';
import { tableOf } from '../../../analysis/values/flow/places';
import { ancestorsOf, type FileFacts, onceFor, parentOf } from '../../../elixir/facts';
import { type Atom, type Call, containsKind, descendants, type Expr, isAtom, tagOf, tupleItems } from '../../../elixir/ir';

/** Returns the values at `path` in everything the file inserts into the table of this `:ets` call. */
export const insertedValuesAt = (file: FileFacts, { args: [table] }: Call, path: Selectors): readonly ValuePart[] =>
  table ? valuesPassedIntoPort(file, tableOf(file, table), path)[0] : [];

function columnOf(
  file: FileFacts,
  select: Call,
  head: readonly Expr[],
  { value }: Atom,
  path: Selectors,
): readonly ValuePart[] | undefined {
  const index = head.findIndex((item) => isAtom(item, value));
  return index < 0 ? undefined : insertedValuesAt(file, select, ['item', `${index}/${head.length}`, ...path]);
}

/** Returns the values an `:ets.select` call may yield: the columns named in the bodies of its match specification, or else whole rows. */
export function etsSelectResultsOf(file: FileFacts, call: Call): readonly ValuePart[] {
  const [, spec] = call.args;
  if (!spec || !/^select(?:_reverse)?$/.test(call.name)) return [];
  const rows = () => insertedValuesAt(file, call, [everything]);
  const clauses = definitionOf(file, spec);
  if (clauses.kind !== 'list') return rows();
  return clauses.items.flatMap((clause) => {
    const [head, , body] = tupleItems(clause);
    if (head?.kind !== 'tuple' || !body) return rows();
    return [...descendants(body)].flatMap((e) =>
      e.kind === 'atom' && e.value.startsWith('$') ? (columnOf(file, call, head.items, e, [everything]) ?? rows()) : [],
    );
  });
}

/**
 * Returns the row parts that `:ets.select` or `:ets.match` uses in ways the tracer cannot follow. The tracer only follows ordering
 * comparisons of a whole column.
 */
export function untracedColumnsOf(file: FileFacts, call: Call): readonly ValuePart[] {
  const spec = call.args[1] && definitionOf(file, call.args[1]);
  const rows = (depth: string) => insertedValuesAt(file, call, [depth]);
  if (spec?.kind !== 'list') return rows(spec?.kind === 'tuple' && !containsKind(spec, 'map') ? everythingButFields : everything);
  return spec.items.flatMap((clause) => {
    const [head, guards, body] = tupleItems(clause, 3);
    if (head?.kind !== 'tuple' || guards?.kind !== 'list' || !body || guards.items.some(({ kind }) => kind !== 'tuple'))
      return rows(everything);
    const columnsIn = (part: Expr, depth: string) =>
      [...descendants(part)].flatMap((e) => {
        if (e.kind !== 'atom' || !e.value.startsWith('$')) return [];
        const column = columnOf(file, call, head.items, e, [depth]);
        if (!column) return rows(e.value === '$_' ? depth : everything);
        return isOrderingGuard(parentOf(file, e)) ? [] : column;
      });
    return [...columnsIn(guards, everything), ...columnsIn(body, everythingButFields)];
  });
}

/** Whether `e` is an ordering guard of a match specification, such as `{:<, :"$1", cutoff}`. */
export const isOrderingGuard = (e: Expr | undefined): boolean => /^(?:<|>|=<|>=)$/.test(tagOf(e) ?? '');

/** Returns the values of the column that a match specification variable such as `:"$1"` refers to. */
export function matchSpecColumn(file: FileFacts, atom: Atom, path: Selectors): readonly ValuePart[] | undefined {
  if (!/^\$\d+$/.test(atom.value)) return undefined;
  const spec = [...ancestorsOf(file, atom)].find((e) => tupleItems(e, 3)[0]?.kind === 'tuple');
  const call = spec && selectsIn(file).find(({ args }) => args[1] && [...descendants(definitionOf(file, args[1]))].includes(spec));
  return call && columnOf(file, call, tupleItems(tupleItems(spec)[0]), atom, path);
}

const selectsIn = onceFor((file: FileFacts) => [...file.calls].flatMap(([name, calls]) => (name.startsWith(':ets.select') ? calls : [])));
