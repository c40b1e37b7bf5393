/** Decides whether an edit may reload a struct's row, and generates the code. Used by both the editor and `race --fix`. */
import { lookUpDefinitionData, perModule } from '../../../../analysis/summaries/descriptions';
import type { Code } from '../../../../analysis/summaries/project-code';
import { reachedFrom } from '../../../../analysis/values/data-flow';
import { type FileFacts, fullNameOf, functionClauseOf } from '../../../../elixir/facts';
import { atomOrTagOf, callsBelow, descendants, type Expr, isAtom } from '../../../../elixir/ir';
import { elixir } from '../../../../lint/edits/code';
import type { LockMode } from '../../analysis/repos';
import { schemasDefinedIn } from '../../analysis/schemas';
import { type Callable, queryMacro } from '../ecto-query';
import { type EditScope, ensurePrivateFunction } from './scope';
import type { TransactionContext } from './transaction';

const [queryPrefixMarkers, queryFilterMarkers] = [
  // `reloadFunction` only passes on the prefix that a row already has.
  /\bprefix: (?!row\.__meta__\.prefix\b)|:prefix\b|put_query_prefix/,
  /\bdef(?:delegate)? prepare_query\b|SoftDelete\.Repo/,
];
const staleCheckMarkers = /optimistic_lock|stale_error_field|allow_stale|StaleEntryError/;
const unsavedStructMarkers =
  /insert_or_update|\bid: nil|:built\b|:loaded\b|\.id [!=]= nil|is_nil\(\w+\.id\)|\b(?:if|unless|case) \w+\.id(?:,| do)/;

const embedsIn = (file: FileFacts) =>
  perModule(file, ({ body }) => {
    const embeds = body.flatMap((e) => callsBelow(e)).filter(({ name }) => name.includes('embeds_'));
    const parts = embeds.flatMap((e) => [...descendants(e)]);
    return {
      fields: embeds.flatMap(({ args }) => atomOrTagOf(args[0]) ?? []),
      modules: parts.flatMap((e) => (e.kind === 'alias' ? e.name : [])),
      hasVirtual: parts.some((e) => isAtom(e, 'virtual')),
    };
  });

/**
 * Returns why a reload in the function around `near` could break even non-concurrent calls, or undefined if no reason is found. `unedited`
 * is the code before a run's earlier edits: no caller relies on a check that one of them added.
 */
export function harmOfReload(
  code: Code,
  file: FileFacts,
  near: Expr,
  schema: string | undefined,
  fields: readonly string[],
  unedited = code,
): string | undefined {
  const def = functionClauseOf(file, near)?.def;
  const reaches = (word: RegExp) => def && unedited.mayReach(fullNameOf(def), word, 5);
  if (reaches(staleCheckMarkers)) return "a reload would bypass the write's own check for an outdated struct, such as `optimistic_lock`.";
  if (reaches(unsavedStructMarkers)) return 'the function may get a struct that is not stored yet, for which the reload raises.';
  if (code.filesWith([queryFilterMarkers]).length > 0)
    return "the Repo's `prepare_query/3` may hide the row from the reload, which then raises.";
  const embedsOf = (module: string | undefined) => lookUpDefinitionData(file, code, module, embedsIn);
  if (!embedsOf(schema)?.fields.some((field) => fields.includes(field))) return undefined;
  const all = [...reachedFrom([schema], (module) => embedsOf(module)?.modules ?? [])];
  const resets = all.some(
    (each, at) => embedsOf(each)?.hasVirtual || (at && lookUpDefinitionData(file, code, each, schemasDefinedIn)?.unloaded[0]),
  );
  return resets ? 'the reload would reset the virtual fields and preloads of an embed.' : undefined;
}

export const usesQueryPrefixes = (code: Code): boolean => code.filesWith([queryPrefixMarkers]).some(({ path }) => path.endsWith('.ex'));

/** Returns the name of the private helper that an edit adds to reload a row. */
export const reloadFunctionOf = (scene: Pick<EditScope, 'isSqlite'>): string => (scene.isSqlite ? 'reload_row!' : 'lock_row!');

export const reloadCaveat = 'The named fields of the struct are reloaded, and a deleted row raises `Ecto.NoResultsError`.';

export const fieldListCode = (fields: readonly string[]): string =>
  `[${fields.map((field) => `:${/^[a-z_]\w*[?!]?$/i.test(field) ? field : JSON.stringify(field)}`).join(', ')}]`;

/** The private function that locks a struct's row, in the table and prefix that it came from, and reloads some of its fields. */
export function reloadFunction({ scene, file, repo }: TransactionContext, near: Expr, key: string, mode: LockMode): Callable {
  const macro = scene.isSqlite ? undefined : queryMacro(file, near, 'lock');
  const source = '{row.__meta__.source, schema}';
  const define = (name: string) => elixir`
    # ${macro ? 'Locks the row until the transaction ends, and reloads' : 'Reloads'} the given fields.
    defp ${name}(%schema{} = row, fields) do
      query = ${macro ? `${macro.name}(${source}, "${mode}")` : source}
      current = ${repo('get!', 3)}(query, row.${key}, prefix: row.__meta__.prefix)
      Map.merge(row, Map.take(current, fields))
    end`;
  const { name, edits } = ensurePrivateFunction(file, near, reloadFunctionOf(scene), define);
  return { name, edits: [...(macro?.edits ?? []), ...edits] };
}
