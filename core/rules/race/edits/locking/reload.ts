/** Decides whether an edit may reload a struct's row, and generates the code. Used by both the editor and `race --fix`. */
import { bodiesCalledBy } from '../../../../analysis/calls/callees';
import type { ExprInFile } from '../../../../analysis/calls/references';
import { runOf } from '../../../../analysis/requests/call-effects';
import { lookUpDefinitionData, perModule } from '../../../../analysis/summaries/descriptions';
import type { Code } from '../../../../analysis/summaries/project-code';
import { clausesOf, reachedFrom } from '../../../../analysis/values/data-flow';
import { type FileFacts, fullNameOf, functionClauseOf, parentOf, textOf } from '../../../../elixir/facts';
import { atomOrTagOf, callsBelow, descendants, type Expr, isAtom } from '../../../../elixir/ir';
import { elixir } from '../../../../lint/edits/code';
import { conflictAt } from '../../../../lint/edits/places';
import type { Conflict } from '../../../../lint/rule';
import { capitalize } from '../../../../text/words';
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

export interface ReloadHarm {
  /** A sentence that starts in lower case. */
  readonly reason: string;
  readonly conflict: Conflict;
  /** Whether the reload is wrong, whatever else the user changes. */
  readonly isCertain: boolean;
  /** Set if the sign of harm is in code further away, where it more likely concerns another row. */
  readonly isRemote?: boolean;
}

/** Finds a marker in the function around `near` or in what it calls, and otherwise returns `near`. */
function placeOfMarker(code: Code, file: FileFacts, near: Expr, marker: RegExp): Omit<Conflict, 'message'> {
  const start = [...descendants(functionClauseOf(file, near)?.clause ?? near)].map((e): ExprInFile => [e, file]);
  const marked = runOf(code, start, () => false).exprs.filter(([e, home]) => marker.test(textOf(home, e.range)));
  const [[e, home] = [near, file]] = marked.toSorted(([a], [b]) => a.range.end - a.range.start - (b.range.end - b.range.start));
  return conflictAt(home, e, '');
}

/**
 * Returns why a reload in the function around `near` could break even non-concurrent calls, if there are reasons. `unedited`
 * is the code before a run's earlier edits: no caller relies on a check that one of them added.
 */
export function reloadHarmsOf(
  code: Code,
  file: FileFacts,
  near: Expr,
  schema: string | undefined,
  fields: readonly string[],
  unedited = code,
): readonly ReloadHarm[] {
  const harms: ReloadHarm[] = [];
  const def = functionClauseOf(file, near)?.def;
  const reaches = (word: RegExp) => def && unedited.mayReach(fullNameOf(def), word, 5);
  const harm = (reason: string, place: Omit<Conflict, 'message'>, advice?: string): ReloadHarm => ({
    reason,
    conflict: { ...place, message: [capitalize(reason), advice ?? []].flat().join(' '), needsReview: true },
    isCertain: advice === undefined,
  });
  if (reaches(staleCheckMarkers)) {
    const reason = "a reload would bypass the write's own check for an outdated struct, such as `optimistic_lock`.";
    harms.push(harm(reason, placeOfMarker(code, file, near, staleCheckMarkers)));
  }
  if (reaches(unsavedStructMarkers)) {
    const reason = 'the function may get a struct that is not stored yet, for which the reload raises.';
    const callee = near.kind === 'call' ? bodiesCalledBy(code, file, near) : [];
    const clauses = [
      ...clausesOf(def).map((e): ExprInFile => [e, file]),
      ...callee.map(([body, home]): ExprInFile => [parentOf(home, body) ?? body, home]),
    ];
    const isRemote = !clauses.some(([e, home]) => unsavedStructMarkers.test(textOf(home, e.range)));
    harms.push({ ...harm(reason, placeOfMarker(code, file, near, unsavedStructMarkers), 'Skip the reload for such a struct.'), isRemote });
  }
  const [filtering] = code.filesWith([queryFilterMarkers]);
  if (filtering) {
    const { index = 0, 0: text = '' } = queryFilterMarkers.exec(code.factsAt(filtering.path)?.text ?? '') ?? {};
    const reason = "the Repo's `prepare_query/3` may hide the row from the reload, which then raises.";
    harms.push(
      harm(
        reason,
        { path: filtering.path, range: { start: index, end: index + text.length } },
        'Pass the options that it needs to the new query.',
      ),
    );
  }
  const embedsOf = (module: string | undefined) => lookUpDefinitionData(file, code, module, embedsIn);
  if (!embedsOf(schema)?.fields.some((field) => fields.includes(field))) return harms;
  const all = [...reachedFrom([schema], (module) => embedsOf(module)?.modules ?? [])];
  const resets = all.some(
    (each, at) => embedsOf(each)?.hasVirtual || (at && lookUpDefinitionData(file, code, each, schemasDefinedIn)?.unloaded[0]),
  );
  const reason = 'the reload would reset the virtual fields and preloads of an embed.';
  return resets ? [...harms, harm(reason, conflictAt(file, near, ''), 'Set them again if later code needs them.')] : harms;
}

export const usesQueryPrefixes = (code: Code): boolean => code.filesWith([queryPrefixMarkers]).some(({ path }) => path.endsWith('.ex'));

/** Returns the name of the private helper that an edit adds to reload a row. */
export const reloadFunctionOf = (scene: Pick<EditScope, 'isSqlite'>): string => (scene.isSqlite ? 'reload_row!' : 'lock_row!');

export const reloadCaveat = 'The named fields of the struct are reloaded, and a deleted row raises `Ecto.NoResultsError`.';

export const fieldListCode = (fields: readonly string[]): string =>
  `[${fields.map((field) => `:${/^[a-z_]\w*[?!]?$/i.test(field) ? field : JSON.stringify(field)}`).join(', ')}]`;

/**
 * The private function that locks a struct's row, in the table and prefix that it came from, and reloads some of its fields. Without a
 * `key`, it asks the struct for its primary key.
 */
export function reloadFunction({ scene, file, repo }: TransactionContext, near: Expr, key: string | undefined, mode: LockMode): Callable {
  const macro = scene.isSqlite ? undefined : queryMacro(file, near, 'lock');
  const source = '{row.__meta__.source, schema}';
  const [getter, wanted] = key === undefined ? ['get_by!', 'Ecto.primary_key!(row)'] : ['get!', `row.${key}`];
  const define = (name: string) => elixir`
    # ${macro ? 'Locks the row until the transaction ends, and reloads' : 'Reloads'} the given fields.
    defp ${name}(%schema{} = row, fields) do
      query = ${macro ? `${macro.name}(${source}, "${mode}")` : source}
      current = ${repo(getter, 3)}(query, ${wanted}, prefix: row.__meta__.prefix)
      Map.merge(row, Map.take(current, fields))
    end`;
  const { name, edits } = ensurePrivateFunction(file, near, reloadFunctionOf(scene), define);
  return { name, edits: [...(macro?.edits ?? []), ...edits] };
}

/** Like `reloadFunction`, for a list of structs. */
export function reloadAllFunction(setting: TransactionContext, near: Expr, key: string | undefined, mode: LockMode): Callable {
  const one = reloadFunction(setting, near, key, mode);
  const define = (name: string) => elixir`
    # Locks the rows in the order of their ids, so that opposite transfers cannot deadlock.
    defp ${name}(rows, fields) do
      for row <- Enum.sort_by(rows, ${key === undefined ? '&Ecto.primary_key!/1' : `& &1.${key}`}), do: ${one.name}(row, [])
      Enum.map(rows, &${one.name}(&1, fields))
    end`;
  const { name, edits } = ensurePrivateFunction(setting.file, near, 'lock_rows!', define);
  return { name, edits: [...edits, ...one.edits] };
}
