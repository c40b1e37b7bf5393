/** What each clause of a server's callbacks does to its state. Summaries omit return values, so this reads the IR. */

import { type FileFacts, type FunctionClause, functionsIn } from '../../elixir/facts';
import { atomOrTagOf, calledName, children, descendants, type Expr, tagOf } from '../../elixir/ir';
import { libraryFunctions } from '../../libraries/functions';
import type { Range } from '../../text/positions';
import { bindingOf, boundTo } from '../values/bindings';
import { branchEndsOf, calledFunction, dependenciesOf, exprsRunBy, inputsOf, reachedFrom, resultsOf } from '../values/data-flow';

export interface HandlerFacts {
  readonly module: string;
  readonly name: string;
  readonly clause: number;
  readonly range: Range;
  /** The tags of the messages that the clause matches, by its pattern or its guard. */
  readonly tags: readonly string[];
  /** The tags that it passes to `handle_continue`. */
  readonly continues: readonly string[];
  /** The fields of the state that it changes, and those of them that it sets without reading their old value. */
  readonly changes: readonly string[];
  readonly replaces: readonly string[];
  /** The fields that its reply depends on. */
  readonly returns: readonly string[];
  /** Whether a condition or the state decides what the clause does. */
  readonly isConditional: boolean;
  /** Whether it reads a clock and filters a collection, as code that drops expired entries does. */
  readonly filtersByTime: boolean;
  /** Whether its guard accepts only an empty state, as that of a node that has just started. */
  readonly needsEmptyState: boolean;
}

/** Stands for every field. */
export const wholeState = '*';

export const fieldsOverlap = (some: readonly string[], others: readonly string[]): boolean =>
  some.some((one) => others.some((other) => one === other || one === wholeState || other === wholeState));

/** In an index by field, the key that every item has beside its own fields. */
export const anyField = '';

/** Returns the keys under which such an index has the items that overlap the fields. */
export const keysOverlapping = (fields: readonly string[]): readonly string[] =>
  fields.flatMap((field) => (field === wholeState ? anyField : [field, wholeState]));

export const handlerFactsIn = (file: FileFacts): readonly HandlerFacts[] =>
  functionsIn(file)
    .filter(({ name }) => /^handle_(?:call|cast|info|continue)$/.test(name))
    .flatMap(({ clauses }) => clauses.map((clause, index) => factsOf(file, clause, index)));

function factsOf(file: FileFacts, { def, clause, nameRange }: FunctionClause, index: number): HandlerFacts {
  const state = def.arity - 1;
  const run = exprsRunBy(file, [clause.body]);
  const called = run.flatMap((e) => (e.kind === 'call' ? calledName(e) : []));
  const results = resultsOf(clause.body);
  const changes = [...new Set(fieldsChangedBy(file, clause.body, state, maxHelperDepth))];
  const tested = [...descendants(clause.body)].flatMap((e) => (e.kind === 'case' ? e.subject : []));
  const kept = fieldsReadBy(file, [...results.map((e) => nextStateIn(e) ?? e), ...tested], state, true);
  const replies = results.flatMap((e) => (e.kind !== 'tuple' ? e : tagOf(e) === 'reply' ? e.items.slice(1, 2) : []));
  const tags = tagsOf(clause.patterns[0], clause.guard);
  const hasSibling = def.clauses.some((other) => other.clause !== clause && tags.includes(`:${atomOrTagOf(other.clause.patterns[0])}`));
  return {
    module: def.module.name,
    name: def.name,
    clause: index,
    range: { ...nameRange },
    tags,
    continues: run.flatMap((e) => (e.kind === 'tuple' && tagOf(e) === 'continue' ? tagsOf(e.items[1]) : [])),
    changes,
    replaces: changes.filter((field) => !fieldsOverlap([field], kept)),
    returns: def.name === 'handle_call' ? fieldsReadBy(file, replies, state, false) : [],
    needsEmptyState:
      clause.guard?.kind === 'binary' &&
      clause.guard.operator === '==' &&
      isEmpty(clause.guard.right) &&
      fieldsReadBy(file, [clause.guard.left], state, false).length > 0,
    filtersByTime:
      called.some((name) => libraryFunctions.get(name)?.does.endsWith(' clock')) &&
      called.some((name) => /\.(?:filter|reject|split_with|(?:drop|take)_while)$/.test(name)),
    isConditional:
      hasSibling ||
      run.some(({ kind }) => kind === 'if' || kind === 'cond') ||
      (clause.guard !== undefined && fieldsReadBy(file, [clause.guard], state, false).length > 0),
  };
}

/** Whether a callback's clause may return another state than it got. Cheaper than `handlerFactsIn`. */
export const changesState = (file: FileFacts, { def, clause }: FunctionClause): boolean =>
  fieldsChangedBy(file, clause.body, def.arity - 1, maxHelperDepth).length > 0;

const isEmpty = (e: Expr): boolean =>
  e.kind === 'integer' ? e.value === 0 : (e.kind === 'map' || e.kind === 'list') && children(e).length === 0;

export function tagsOf(pattern: Expr | undefined, guard?: Expr): readonly string[] {
  if (pattern?.kind === 'match') return [...tagsOf(pattern.pattern, guard), ...tagsOf(pattern.value, guard)];
  const tag = atomOrTagOf(pattern);
  if (tag !== undefined) return [`:${tag}`];
  // `{ref, :join, group, pids}`, or `{event, node} when event in [:nodeup, :nodedown]`.
  const parts = [...(pattern?.kind === 'tuple' ? pattern.items : []), ...(guard ? descendants(guard) : [])];
  return parts.flatMap((e) => (e.kind === 'atom' ? `:${e.value}` : []));
}

function nextStateIn(e: Expr): Expr | undefined {
  if (e.kind !== 'tuple') return undefined;
  const tag = tagOf(e);
  return tag === 'noreply' ? e.items[1] : tag === 'reply' ? e.items[2] : tag === 'stop' ? e.items.at(-1) : undefined;
}

/** Returns the field of parameter `state` that `e` is, or `wholeState` for the parameter itself. */
function stateFieldOf(file: FileFacts, e: Expr, state: number): string | undefined {
  if (e.kind === 'field') return stateFieldOf(file, e.subject, state) === wholeState ? e.name : undefined;
  const source = bindingOf(file, e)?.source;
  if (source?.from !== 'parameter' || source.index !== state) return undefined;
  return source.path[0]?.step === 'key' ? source.path[0].key : wholeState;
}

/** With `skipsUnchanged`, a state that is only passed on, alone or as the base of `%{state | …}`, is not read. */
function fieldsReadBy(file: FileFacts, values: readonly Expr[], state: number, skipsUnchanged: boolean): readonly string[] {
  const isPassedOn = (e: Expr | undefined): boolean => skipsUnchanged && e !== undefined && stateFieldOf(file, e, state) === wholeState;
  const inputs = reachedFrom(
    values.filter((e) => !isPassedOn(e)),
    (e) => {
      if (stateFieldOf(file, e, state) !== undefined) return [];
      if (e.kind === 'map' && isPassedOn(e.base)) return e.pairs;
      return branchEndsOf(e)?.filter((end) => !isPassedOn(end)) ?? inputsOf(file, e);
    },
  );
  return [...inputs].flatMap((e) => stateFieldOf(file, e, state) ?? []);
}

/** Returns the bodies of the clauses that may accept `first` as their first argument, judging by its tag. */
function bodiesFor(clauses: readonly FunctionClause[], first: Expr | undefined): readonly Expr[] {
  const tag = atomOrTagOf(first);
  const accepts = (pattern: Expr | undefined): boolean =>
    pattern?.kind === 'match'
      ? accepts(pattern.pattern) && accepts(pattern.value)
      : pattern?.kind !== 'map' && (atomOrTagOf(pattern) ?? tag) === tag;
  return clauses.flatMap(({ clause }) => (tag === undefined || accepts(clause.patterns[0]) ? clause.body : []));
}

const maxHelperDepth = 2;

/** Returns the fields in which `value`, a state or a callback's result, differs from parameter `state`. */
function fieldsChangedBy(file: FileFacts, value: Expr, state: number, hops: number): readonly string[] {
  const fields: string[] = [];
  reachedFrom([value], (e): readonly Expr[] => {
    const same = nextStateIn(e) ?? boundTo(file, e);
    const ends = same ? [same] : branchEndsOf(e);
    if (ends || stateFieldOf(file, e, state) !== undefined) return ends ?? [];
    if (e.kind === 'map' && e.base) {
      fields.push(...e.pairs.map(({ key }) => (key.kind === 'atom' ? key.value : wholeState)));
      return [e.base];
    }
    const args = e.kind === 'call' ? e.args : [];
    if (e.kind === 'call' && /^Map\.(?:put|update!?)$/.test(calledName(e)) && args[1]?.kind === 'atom') {
      fields.push(args[1].value);
      return args.slice(0, 1);
    }
    const helper = e.kind === 'call' && hops > 0 ? calledFunction(file, e) : undefined;
    const passed = args.findIndex((arg) => stateFieldOf(file, arg, state) === wholeState);
    const path = e.kind === 'call' && /^Kernel\.(?:put|update)_in$/.test(calledName(e)) && args[0] ? dependenciesOf(file, args[0]) : [];
    if (helper && passed >= 0)
      fields.push(...bodiesFor(helper.clauses, args[0]).flatMap((body) => fieldsChangedBy(file, body, passed, hops - 1)));
    else fields.push([...path].flatMap((part) => stateFieldOf(file, part, state) ?? [])[0] ?? wholeState);
    return [];
  });
  return fields;
}
