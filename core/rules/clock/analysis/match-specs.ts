/** The columns of an ETS table that a match specification names. */

import { definitionOf } from '../../../analysis/values/data-flow';
import { partsAt } from '../../../analysis/values/flow/backward';
import { everything, type Part, type Selectors, unnamed } from '../../../analysis/values/flow/parts';
import { tableOf } from '../../../analysis/values/flow/places';
import { ancestorsOf, type FileFacts, onceFor, parentOf } from '../../../elixir/facts';
import { type Atom, type Call, descendants, type Expr, hasPart, isAtom, tagOf, tupleItems } from '../../../elixir/ir';

/** All that the file inserts into the table of an `:ets` call. */
export const rowsOf = (file: FileFacts, { args: [table] }: Call, path: Selectors): readonly Part[] =>
  table ? partsAt(file, tableOf(file, table), path)[0] : [];

function columnOf(file: FileFacts, select: Call, head: readonly Expr[], { value }: Atom, path: Selectors): readonly Part[] | undefined {
  const index = head.findIndex((item) => isAtom(item, value));
  return index < 0 ? undefined : rowsOf(file, select, ['item', `${index}/${head.length}`, ...path]);
}

/** All that `:ets.select` returns: the columns that the bodies of its match specification name, or else whole rows. */
export function selectedBy(file: FileFacts, call: Call): readonly Part[] {
  const [, spec] = call.args;
  if (!spec || !/^select(?:_reverse)?$/.test(call.name)) return [];
  const rows = () => rowsOf(file, call, [everything]);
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

/** The parts of the rows that `:ets.select` or `:ets.match` uses other than by comparing a whole column, which the tracer follows. */
export function untracedColumnsOf(file: FileFacts, call: Call): readonly Part[] {
  const spec = call.args[1] && definitionOf(file, call.args[1]);
  const rows = (depth: string) => rowsOf(file, call, [depth]);
  if (spec?.kind !== 'list') return rows(spec?.kind === 'tuple' && !hasPart(spec, 'map') ? unnamed : everything);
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
    return [...columnsIn(guards, everything), ...columnsIn(body, unnamed)];
  });
}

/** `{:<, :"$1", cutoff}` */
export const isOrderingGuard = (e: Expr | undefined): boolean => /^(?:<|>|=<|>=)$/.test(tagOf(e) ?? '');

/** The column that `:"$1"` stands for in a match specification. */
export function matchSpecColumn(file: FileFacts, atom: Atom, path: Selectors): readonly Part[] | undefined {
  if (!/^\$\d+$/.test(atom.value)) return undefined;
  const spec = [...ancestorsOf(file, atom)].find((e) => tupleItems(e, 3)[0]?.kind === 'tuple');
  const call = spec && selectsIn(file).find(({ args }) => args[1] && [...descendants(definitionOf(file, args[1]))].includes(spec));
  return call && columnOf(file, call, tupleItems(tupleItems(spec)[0]), atom, path);
}

const selectsIn = onceFor((file: FileFacts) => [...file.calls].flatMap(([name, calls]) => (name.startsWith(':ets.select') ? calls : [])));
