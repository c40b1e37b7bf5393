/**
 * Checks that an edit keeps the types of public functions' results and of struct fields. Only literals and time values have known types.
 */

import { definitionOf, resultsOf, resultsOfFunction } from '../../analysis/values/data-flow';
import { type Origin, originsOf } from '../../analysis/values/origins';
import { declarationsIn } from '../../elixir/declarations';
import { addToGroup, type FileFacts, findModule, functionsIn, isProcess, moduleOf } from '../../elixir/facts';
import { type Expr, type MapExpr, tagOf, tupleItems } from '../../elixir/ir';
import type { Change, EditFault } from './change';

const unknownType = 'unknown';
const literalTypeNames: Partial<Record<Expr['kind'], string>> = {
  atom: 'an atom',
  integer: 'a number',
  float: 'a number',
  string: 'a string',
  list: 'a list',
  tuple: 'a tuple',
  map: 'a map',
};

/** Reports a type that is replaced by another. An additional type is allowed, since edits often add `{:error, reason}`. */
export function changedTypes({ before, after }: Change): readonly EditFault[] {
  const [old, now] = [typesIn(before), typesIn(after)];
  return [...now].flatMap(([place, types]) => {
    const earlier = old.get(place) ?? [];
    // If any type is unknown, ignore literal types: the literal may have moved into that value. A change of time type always counts.
    const isCertain = ![...earlier, ...types].includes(unknownType);
    const only = (these: readonly string[], others: readonly string[]) =>
      these.find(
        (type) => type !== unknownType && !others.includes(type) && (isCertain || !Object.values(literalTypeNames).includes(type)),
      );
    const [gone, come] = [only(earlier, types), only(types, earlier)];
    return gone && come ? { reason: `changes ${place} from ${gone} to ${come}` } : [];
  });
}

/** Maps each function result and struct field, and their nested elements, to their possible types. */
function typesIn(file: FileFacts): ReadonlyMap<string, readonly string[]> {
  const types = new Map<string, string[]>();
  const returned = new Set<string>();
  function note(place: string, value: Expr, isField = false, depth = 0): void {
    for (const e of resultsOf(definitionOf(file, value)).map((result) => definitionOf(file, result))) {
      const literal = literalTypeNames[e.kind];
      for (const type of literal ? [literal] : originsOf(file, e).map((origin) => timeTypeOf(origin, e, isField)))
        addToGroup(types, place, type);
      if (!isField && e.kind === 'map' && e.struct?.kind === 'alias') returned.add(e.struct.name);
      if (depth === 3) continue;
      for (const [at, item] of tupleItems(e).entries()) note(`element ${at + 1} of ${place}`, item, isField, depth + 1);
      for (const [key, field] of e.kind === 'map' ? fieldsOf(e) : []) note(`\`${key}\` of ${place}`, field, isField, depth + 1);
    }
  }
  for (const def of functionsIn(file).filter(({ kind }) => kind === 'def')) {
    // For a callback, check only the reply. The returned state is private to the process.
    const results = resultsOfFunction(def).flatMap((e) => (!def.callback ? e : tagOf(e) === 'reply' ? tupleItems(e).slice(1, 2) : []));
    for (const result of results) note(`the result of \`${def.name}/${def.arity}\``, result);
  }
  for (const e of file.exprs) {
    if (e.kind !== 'map') continue;
    const own = e.base && moduleOf(file, e);
    const struct = e.struct?.kind === 'alias' ? e.struct.name : own && fieldsOf(e).every(([key]) => own.struct?.has(key)) && own.name;
    const module = findModule(file, struct || undefined);
    // Treat a struct as private if it has no functions and is never returned, like a nested `State` module.
    const isInner = module && module !== moduleOf(file, e) && module.functions.length === 0 && !returned.has(module.name);
    const isPrivate = module && (isInner || isProcess(module) || declarationsIn(file, module.range, '@opaque').length > 0);
    if (struct && !isPrivate) for (const [key, field] of fieldsOf(e)) note(`\`${key}\` of \`%${struct}{}\``, field, true);
  }
  return types;
}

const fieldsOf = ({ pairs }: MapExpr): readonly (readonly [string, Expr])[] =>
  pairs.flatMap(({ key, value }) => (key.kind === 'atom' ? [[key.value, value] as const] : []));

/**
 * Describes the type of a time value. For a struct field this includes the clock, since other modules and nodes compare it with their own
 * time.
 */
function timeTypeOf(origin: Origin, e: Expr, isField: boolean): string {
  if (origin.kind !== 'clock') return unknownType;
  const last = e.kind === 'call' && /^(?:to|from)_unix/.test(e.name) ? e : origin.at;
  if (last.module?.endsWith('DateTime') && last.name !== 'to_unix') return `a \`${last.module}\``;
  return isField ? `a ${origin.clock === 'wall' ? 'wall-clock' : 'monotonic'} integer` : 'an integer time';
}
