/** Ecto: the schema of a query, a changeset or a row, and the columns by which a query selects. */

import type { FileFacts } from '../../elixir/facts';
import { type Call, children, type Expr, pairsOf } from '../../elixir/ir';
import { sameSchemaModules } from '../../libraries/ecto';
import { defineFlow } from '../solver/flow';
import type { Code } from '../summaries/project-code';
import { calledFunction } from '../values/data-flow';
import { parameterAt } from '../values/flow/backward';
import { withPath } from '../values/flow/parts';

/**
 * Traces a query to its schema and filters. A remote function's code may be unavailable, so the schema is also guessed from its module
 * (path `maker`) and its first argument (path `guess`).
 */
const querySchemaFlow = defineFlow<{ schema?: string | undefined; isGuess?: boolean; columns?: readonly string[] }>('schemas and columns', {
  crosses: ['result', 'caller'],
  stopAt: (file, e, [part]) => part === 'guess' && parameterAt(file, e) !== undefined,
  from(_file, e, [part]) {
    if (e.kind === 'call' && part === 'maker') return { schema: e.module, isGuess: true };
    if (e.kind === 'call' && part === 'filter') return { columns: queryClausesOf(e).flatMap(filtersOf) };
    const name = (e.kind === 'match' ? children(e) : [e]).find((side) => side.kind === 'map')?.struct ?? e;
    return name.kind === 'alias' && (!part || part === 'guess') && { schema: name.name, isGuess: part === 'guess' };
  },
  through(file, e, path) {
    if (e.kind === 'binary' && e.operator === 'in') return [[e.right, path]];
    if (e.kind !== 'call' || calledFunction(file, e) || (e.module && !sameSchemaModules.test(e.module))) return undefined;
    return e.name.endsWith('assoc') && !/^(?:put|cast)_/.test(e.name) ? [] : [...withPath([e.args[0]], path), [e, ['filter']]];
  },
  besides(file, e, [part = 'guess']) {
    const isRemote =
      e.kind === 'call' && !calledFunction(file, e) && e.module && e.module !== 'Kernel' && !sameSchemaModules.test(e.module);
    return isRemote && e.name !== 'build_assoc' && part === 'guess' ? [[e, ['maker']], ...withPath([e.args[0]], ['guess'])] : [];
  },
});

/**
 * Returns a query's schema; `isSeen` is false for a guess. `columns` is undefined unless the whole query is known and only tests columns of
 * one table for equality.
 */
export function queryOf(file: FileFacts, e: Expr | undefined, code?: Code) {
  const found = e ? querySchemaFlow.into(file, e, code).sources.map((source) => source.found) : [];
  const seen = found.flatMap(({ schema, isGuess }) => (schema && !isGuess ? schema : []));
  const columns = found.flatMap((source) => source.columns ?? []);
  return {
    schema: new Set(seen).size > 1 ? undefined : (seen[0] ?? found.filter(({ isGuess }) => isGuess).at(-1)?.schema),
    isSeen: seen.length > 0,
    columns: seen.length === 1 && columns.length > 0 && !columns.includes('?') ? columns : undefined,
  };
}

export const schemaOf = (file: FileFacts, e: Expr | undefined): string | undefined => queryOf(file, e).schema;

/** The clauses that a macro adds to a query: the options of `from`, or else the macro itself. */
export const queryClausesOf = ({ name, args }: Call) =>
  name === 'from'
    ? pairsOf(args[1]).map(({ key, value }) => ({ name: key.kind === 'atom' ? key.value : '', value }))
    : args.slice(-1).map((value) => ({ name, value }));

/** The columns that a condition tests for equality, with `?` for any other test. */
function columnsIn(e: Expr): readonly string[] {
  if (e.kind === 'list' || (e.kind === 'binary' && e.operator === 'and')) return children(e).flatMap(columnsIn);
  if (e.kind === 'pair' && e.key.kind === 'atom') return [e.key.value];
  const isEquality = e.kind === 'binary' ? e.operator === '==' : e.kind === 'call' && e.name === 'is_nil';
  return [(isEquality && children(e).find((side) => side.kind === 'field')?.name) || '?'];
}

function filtersOf({ name, value }: { name: string; value: Expr }): readonly string[] {
  if (name === 'where') return columnsIn(value);
  return name.endsWith('join') || name === 'or_where' ? ['?'] : [];
}
