/** Decides whether an edit may reload a struct's row, and generates the code. Used by both the editor and `race --fix`. */
import { lookUpDefinitionData, perModule } from '../../../analysis/summaries/descriptions';
import type { Code } from '../../../analysis/summaries/project-code';
import { reachedFrom } from '../../../analysis/values/data-flow';
import { type FileFacts, fullNameOf, functionClauseOf } from '../../../elixir/facts';
import { callsBelow, descendants, type Expr, isAtom } from '../../../elixir/ir';
import { schemasDefinedIn } from '../analysis/schemas';

const [queryPrefixMarkers, queryFilterMarkers] = [
  /\bprefix: |:prefix\b|put_query_prefix/,
  /\bdef(?:delegate)? prepare_query\b|SoftDelete\.Repo/,
];
const staleCheckMarkers = /optimistic_lock|stale_error_field|allow_stale|StaleEntryError/;
const unsavedStructMarkers =
  /insert_or_update|\bid: nil|:built\b|:loaded\b|\.id [!=]= nil|is_nil\(\w+\.id\)|\b(?:if|unless|case) \w+\.id(?:,| do)/;

const embedsIn = (file: FileFacts) =>
  perModule(file, ({ body }) => {
    const parts = body.flatMap((e) => callsBelow(e)).flatMap((e) => (/embeds_/.test(e.name) ? [...descendants(e)] : []));
    return { modules: parts.flatMap((e) => (e.kind === 'alias' ? e.name : [])), hasVirtual: parts.some((e) => isAtom(e, 'virtual')) };
  });

/** Returns why a reload in the function around `near` could break even non-concurrent calls, or undefined if no reason is found. */
export function harmOfReload(code: Code, file: FileFacts, near: Expr, schema: string | undefined): string | undefined {
  const def = functionClauseOf(file, near)?.def;
  const reaches = (word: RegExp) => def && code.mayReach(fullNameOf(def), word, 5);
  if (reaches(staleCheckMarkers)) return "a reload would bypass the write's own check for an outdated struct, such as `optimistic_lock`.";
  if (reaches(unsavedStructMarkers)) return 'the function may get a struct that is not stored yet, for which the reload raises.';
  if (code.filesWith([queryFilterMarkers]).length > 0)
    return "the Repo's `prepare_query/3` may hide the row from the reload, which then raises.";
  const embedsOf = (module: string | undefined) => lookUpDefinitionData(file, code, module, embedsIn);
  const all = [...reachedFrom([schema], (module) => embedsOf(module)?.modules ?? [])];
  const resets = all.some(
    (each, at) => embedsOf(each)?.hasVirtual || (at && lookUpDefinitionData(file, code, each, schemasDefinedIn)?.unloaded[0]),
  );
  return resets ? 'the reload would reset the virtual fields and preloads of an embed.' : undefined;
}

export const usesQueryPrefixes = (code: Code): boolean => code.filesWith([queryPrefixMarkers]).some(({ path }) => path.endsWith('.ex'));

/**
 * Returns code generators for a reload. `get` queries the row. `merge` copies its columns into the old struct, keeping preloads, virtual
 * fields and `load_in_query: false` fields.
 */
export const reloadCode = (row: string, key: string, hasPrefix: boolean) => ({
  get: (query: string) => `get!(${query}, ${row}.${key}${hasPrefix ? `, prefix: ${row}.__meta__.prefix` : ''})`,
  merge: (current: string, schema: string) => `Map.merge(${row}, Map.take(${current}, ${schema}.__schema__(:query_fields)))`,
});
