/** Finds uses of a recorded time that an edit switching its clock would not update. */

import { lastPart } from '../../../analysis/sources/project-sources';
import { fieldWritesIn, patternIds } from '../../../analysis/summaries/field-writes';
import { usesOfPattern } from '../../../analysis/values/bindings';
import { calledFunction } from '../../../analysis/values/data-flow';
import { resultParts, returnedBy } from '../../../analysis/values/flow/containers';
import { everything, everythingButFields, type ValuePart, withPath } from '../../../analysis/values/flow/parts';
import { type StoragePlace, storageReadOf, storageWritesOf } from '../../../analysis/values/flow/places';
import {
  callsIn,
  collect,
  enclosing,
  exprsIn,
  type FileFacts,
  findFunction,
  functionClauseOf,
  isProcess,
  type ModuleDef,
  moduleOf,
  onceFor,
  parentOf,
} from '../../../elixir/facts';
import { type Call, children, type Expr, isAtom, tagOf } from '../../../elixir/ir';
import { withBlankProse, withBlanks } from '../../../elixir/tokens';
import { hasAnyEffect } from '../../../libraries/functions';
import type { ProjectFacts } from '../../../project/project';
import { escapingArgumentsOf, escapingReadings, readingsExposedByGetters } from './escapes';
import { insertedValuesAt, untracedColumnsOf } from './match-specs';
import { timeChecksIn, timeOperationsIn } from './time-checks';
import {
  convertsShiftedDate,
  hasReadingIn,
  isDuration,
  isOwnWallReading,
  isStandardLibraryCall,
  publicResultsOf,
  readingsIn,
  type TimeTrace,
  traceAll,
  traceOf,
} from './time-flow';
import { publicResultReadings } from './travels';

/** Whether code that the tracer cannot follow may read or write the time. For uses that it can follow, see `exposedReadings`. */
export function hasUntracedUse(
  file: FileFacts,
  module: ModuleDef,
  traces: readonly TimeTrace[],
  project: ProjectFacts | undefined,
): boolean {
  return hasUntracedUseInModule(file, module, traces) || traces.some((trace) => isUsedElsewhere(file, module, trace, project));
}

export const hasUntracedUseInModule = (file: FileFacts, module: ModuleDef, traces: readonly TimeTrace[]): boolean =>
  (traces.some(({ isStored }) => isStored) && checksUntracedTime(file, module)) ||
  traces.some((trace) => hasUntracedWriter(file, module, trace));

/**
 * Whether the module checks the wall clock against a stored value that has no field name and is not traced to one of its own readings. That
 * value may be the time being converted.
 */
const checksUntracedTime = (file: FileFacts, module: ModuleDef): boolean =>
  timeChecksIn(file).some(
    ({ expr, time, trace }) =>
      moduleOf(file, expr) === module && trace.isStored && !isOwnWallReading(trace) && trace.fields.size === 0 && !isDuration(file, time),
  );

/**
 * Whether a field that holds the time may have writes that the tracer misses: its key is passed to an unknown function, or it belongs to a
 * map that callers build and the module only updates.
 */
function hasUntracedWriter(file: FileFacts, module: ModuleDef, trace: TimeTrace): boolean {
  const isField = (key: Expr | undefined): boolean => key?.kind === 'atom' && trace.fields.has(key.value);
  const isUntraced = (call: Call): boolean => !resultParts(file, call, []) && !setsField(call) && call.args.slice(1).some(isField);
  if (callsIn(file, module).some(isUntraced)) return true;
  const buildsRecord = (write: Expr): boolean => {
    const record = enclosing(file, write, 'map');
    return record !== undefined && !record.base && traceOf(file, write).readings.size > 0;
  };
  const isOwn = (name: string): boolean => module.struct?.has(name) || fieldWritesIn(file, module, name).some(buildsRecord);
  return hasReadingIn(trace, publicResultReadings(module, file)) && ![...trace.fields.keys()].every(isOwn);
}

const setsField = (call: Call): boolean => hasAnyEffect(call, 'sets field') || (call.local && call.name === 'assign');

/**
 * Whether the time may be used outside the module: other modules pass it in or mention the field or store that holds it, or a template may
 * render it.
 */
export function isUsedElsewhere(file: FileFacts, module: ModuleDef, trace: TimeTrace, project: ProjectFacts | undefined): boolean {
  const fields = [...trace.fields.keys()];
  const isInTemplate = (field: string) =>
    !findFunction(module, 'render', 1) || new RegExp(String.raw`[@.]${field}\b`).test(templatesIn(file));
  if (callsIn(file, module).some(({ name }) => name === 'assign') && fields.some(isInTemplate)) return true;

  const name = lastPart(module.name);
  const siblings = file.modules.length > 1 ? withBlankProse(withBlanks(file.text, [module.range])) : '';
  const isFound = (...words: [string, ...string[]]): boolean =>
    words.every((word) => siblings.includes(word)) || (project?.code.filesWith(words).some(({ path }) => path !== file.path) ?? false);
  if ([...trace.publicFunctions].some((def) => isFound(name, def.name))) return true;
  if (fields.some((field) => (isProcess(module) ? isFound(name, field, ':sys.') : isFound(name, field)))) return true;
  // A caller can pass the record on to code that never names this module.
  if (hasReadingIn(trace, publicResultReadings(module, file)) && isFound(`${name}.`) && fields.some((field) => isFound(field))) return true;
  return storesHoldingTime(file, module, trace).some(({ kind, name: key }) => {
    const reader = storeReadMarkers[kind];
    const word = /^[A-Z]/.test(key) ? lastPart(key) : key.replace(/^:?/, ':');
    if (kind === 'term') return [`(${word}`, `{${word},`, `.${word}`].some((written) => isFound(':persistent_term.', written));
    return reader !== undefined && (isFound(reader, name) || (key !== '' && isFound(reader, word)));
  });
}

/** For each kind of store that any code on the node can read, the text to search for to find such reads. */
const storeReadMarkers: Partial<Record<StoragePlace['kind'], string>> = { table: ':ets.', term: ':persistent_term.', agent: 'Agent.get' };

export function storesHoldingTime(file: FileFacts, module: ModuleDef, trace: TimeTrace): readonly StoragePlace[] {
  const writes = trace.isStored ? callsIn(file, module).flatMap((call) => storageWritesOf(file, call)) : [];
  return writes
    .filter(({ place, value }) => place.kind in storeReadMarkers && hasReadingIn(trace, readingsIn(file, [value])))
    .map(({ place }) => place);
}

const templatesIn = onceFor((file: FileFacts): string => collect(file.exprs, (e) => (e.kind === 'sigil' ? e.text : [])).join());

/** The readings that are used for more than comparing and subtracting: shown, returned, or passed to code that may expect a date. */
export const exposedReadings = onceFor((module: ModuleDef, file: FileFacts): ReadonlySet<Call> => {
  const uses = exposingUsesIn(module, file).flatMap(({ parts }) => parts);
  const returned = publicResultsOf(module).flatMap((e): readonly ValuePart[] => [[e, tagOf(e) === 'ok' ? ['1/2'] : []]]);
  return new Set([
    ...traceAll(file, [...uses, ...returned]).readings,
    ...escapingReadings(file),
    ...readingsExposedByGetters(file, module),
  ]);
});

const exposingUsesIn = onceFor(
  (module: ModuleDef, file: FileFacts): readonly { readonly at: Expr; readonly parts: readonly ValuePart[] }[] => {
    const operations = new Set(timeOperationsIn(file).map(({ expr }) => expr));
    const patterns = patternIds(file);
    return exprsIn(file, module)
      .map((at) => ({ at, parts: patterns.has(at.id) ? matchedAsDate(file, at) : operations.has(at) ? [] : valuesExposedBy(file, at) }))
      .filter(({ parts }) => parts.length > 0);
  },
);

/** Finds where the module itself shows the time, or computes with it as a date. A reply or a call of another module only passes it on. */
export const dateUseOf = (file: FileFacts, module: ModuleDef, trace: TimeTrace): Expr | undefined =>
  exposingUsesIn(module, file).find(
    ({ at, parts }) =>
      tagOf(at) !== 'reply' && escapingArgumentsOf(file, at).length === 0 && hasReadingIn(trace, traceAll(file, parts).readings),
  )?.at;

function valuesExposedBy(file: FileFacts, e: Expr): readonly ValuePart[] {
  const all = (exprs: readonly (Expr | undefined)[], depth = everythingButFields) => withPath(exprs, [depth]);
  switch (e.kind) {
    case 'string':
    case 'bitstring':
      return all(children(e));
    case 'field':
      return [[e.subject, []]];
    case 'tuple':
      return tagOf(e) === 'reply' ? all([e.items[1]]) : [];
    case 'binary':
      return /^(?:[*/]|[=!]==?)$/.test(e.operator) && !isAtom(e.right, 'nil') ? [e.left, e.right].map((side) => [side, []]) : [];
    case 'call': {
      if (e.module === 'Enum' && e.args.some(isDateSorter)) return all(e.args.flatMap((arg) => returnedBy(file, arg)));
      if (storageWritesOf(file, e).some(({ place }) => place.module !== '' && place.module !== moduleOf(file, e)?.name))
        return all(e.args, everything);
      const isFollowed = resultParts(file, e, []) ?? storageReadOf(file, e, []) ?? storageWritesOf(file, e)[0];
      const def = calledFunction(file, e);
      if (convertsShiftedDate(e)) return [];
      if (isFollowed || (def && def.kind !== 'defdelegate') || hasAnyEffect(e, 'shifts time') || setsField(e)) return [];
      if (e.module === ':ets') return exposedByTableCall(file, e);
      return all(e.args, isStandardLibraryCall(e) && e.name !== 'send' ? everythingButFields : everything);
    }
    default:
      return [];
  }
}

const isDateModule = (name: string | undefined): boolean => /^(?:Naive)?(?:DateTime|Date|Time)$/.test(name ?? '');

/** Whether `e` is a sorter argument for dates: `DateTime`, `{:desc, DateTime}` or `&DateTime.before?/2`. */
function isDateSorter(e: Expr): boolean {
  if (e.kind === 'tuple') return e.items.some(isDateSorter);
  return e.kind === 'alias' ? isDateModule(e.name) : e.kind === 'capture' && isDateModule(e.module);
}

/**
 * Returns the values that a pattern such as `%DateTime{} = time` requires to be dates. If it binds no used variable, conservatively returns
 * every value in the clause.
 */
function matchedAsDate(file: FileFacts, pattern: Expr): readonly ValuePart[] {
  if (pattern.kind !== 'map' || pattern.struct?.kind !== 'alias' || !isDateModule(pattern.struct.name)) return [];
  const match = parentOf(file, pattern);
  const uses = match?.kind === 'match' ? [match.pattern, match.value].flatMap((side) => usesOfPattern(file, side)) : [];
  const own = functionClauseOf(file, pattern);
  return uses.length > 0 || !own ? withPath(uses, []) : withPath([...own.clause.patterns, ...exprsIn(file, own)], [everything]);
}

function exposedByTableCall(file: FileFacts, call: Call): readonly ValuePart[] {
  if (call.name.startsWith('update'))
    return [...withPath(call.args, [everythingButFields]), ...insertedValuesAt(file, call, [everythingButFields])];
  return /^(?:match|select)/.test(call.name) ? untracedColumnsOf(file, call) : [];
}
