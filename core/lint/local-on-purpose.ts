/**
 * A comment that suppresses `drill-state-on-one-node` declares a store as intentionally node-local. `check` and the review respect it too.
 */
import type { Code } from '../analysis/summaries/project-code';
import { constantOf } from '../analysis/values/evaluation/evaluate';
import type { FileFacts } from '../elixir/facts';
import { calledName, type Expr, keywordValue } from '../elixir/ir';
import { libraryFunctions } from '../libraries/functions';
import { childrenIn } from '../project/children';
import { contains, type Place } from '../text/positions';
import { parseDirectives } from './suppression';

const localStateRuleId = 'drill-state-on-one-node';

interface LocalStoreComment {
  readonly path: string;
  readonly reason: string | undefined;
  /** The start offset of each expression that the comment covers. */
  readonly starts: readonly number[];
  /** The names of the stores that this code declares: `:plans`, `Shop.Cache`. */
  readonly stores: readonly string[];
}

/**
 * Finds a comment that marks a store as node-local, at the given place or at the declaration of `store` (for example `Cachex :plans`).
 * `file`, if given, replaces the project's saved copy of that file.
 */
export function localStoreCommentAt(
  code: Code | undefined,
  { path, range }: Place,
  store = '',
  file?: FileFacts,
): Pick<LocalStoreComment, 'reason'> | undefined {
  const saved = code?.gather([new RegExp(localStateRuleId)], localStoreCommentsIn) ?? [];
  const all = file ? [...localStoreCommentsIn(file), ...saved.filter((each) => each.path !== file.path)] : saved;
  const name = store.slice(store.indexOf(' ') + 1);
  return all.find((each) => (each.path === path && each.starts.includes(range.start)) || each.stores.includes(name));
}

/** Whether a comment turns the rule off at the place, or says that the store is meant to be local. */
export function isLocalOnPurpose(code: Code, place: Place, rule: string, store: string): boolean {
  const file = code.factsAt(place.path);
  const comments = file ? parseDirectives(file).filter(({ covers }) => covers(place.range.start)) : [];
  return comments.some(({ rules }) => rules.some(({ id }) => id === rule)) || localStoreCommentAt(code, place, store) !== undefined;
}

function localStoreCommentsIn(file: FileFacts): readonly LocalStoreComment[] {
  const startOf = (e: Expr) => (e.kind === 'call' ? e.callee : e.range).start;
  return parseDirectives(file)
    .filter(({ rules }) => rules.some(({ id }) => id === localStateRuleId))
    .map(({ covers, reason }) => {
      const covered = file.exprs.filter((e) => covers(startOf(e)));
      // The comment applies to a process if it covers its `defmodule` or its `start_link` call.
      const starting = [...file.modules, ...covered.filter((e) => e.kind === 'call' && e.name === 'start_link')].filter(({ range }) =>
        covers(range.start),
      );
      const modules = starting.flatMap(({ range }) => file.modules.filter((module) => contains(module.range, range)).at(-1)?.name ?? []);
      const children = childrenIn(file).filter(({ range }) => covers(range.start));
      const named = file.exprs
        .flatMap((e) => storeNamesIn(e).filter((name) => name && [e, name].map(startOf).some(covers)))
        .flatMap((e) => constantOf(file, e) ?? []);
      return {
        path: file.path,
        reason,
        starts: covered.map(startOf),
        stores: [...modules, ...children.map(({ module }) => module), ...named],
      };
    });
}

/** Returns the expressions that may name a store: `:plans` in `:ets.new(:plans, [])`, `{Cachex, name: :plans}` or `{Cachex, [:plans]}`. */
function storeNamesIn(e: Expr): readonly (Expr | undefined)[] {
  const isChild = e.kind === 'tuple' && e.items[0]?.kind === 'alias';
  const isStarted = e.kind === 'call' && (e.name === 'start_link' || libraryFunctions.get(calledName(e))?.does === 'starts cache');
  const args = isChild ? e.items.slice(1) : isStarted ? e.args : [];
  return [args[0]?.kind === 'list' ? args[0].items[0] : args[0], keywordValue(args.at(-1), 'name')];
}
