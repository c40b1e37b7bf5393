/** Records fine-grained cache dependencies on summaries, so that editing one function, or moving code, invalidates only its readers. */

import { type FileFacts, type FunctionDef, functionsIn, groupBy, onceFor } from '../../elixir/facts';
import { apart } from '../../elixir/step-budget';
import { once, unrecorded } from '../../incremental/reads';
import { defineQuestion, wholeText } from '../sources/file-queries';
import { type SourceFile, sharingSourceWith, sourceOf } from '../sources/project-sources';
import { lastGoodSummary } from './last-good-summary';
import { type FileSummary, type ModuleSummary, type Summary, summarise, summariseFunction } from './summary';

const fullName = ({ module, name }: Summary): string => `${module}.${name}`;

/** Wraps a summary so that accessing a function's `places` records a dependency on them. */
const withNotedPlaces = onceFor((summary: FileSummary, { note }: SourceFile): FileSummary => {
  if (!note) return summary;
  const functions = summary.functions.map((fn): Summary => {
    const noted = (): Summary['places'] => {
      note(placesOfFunction, fullName(fn));
      return fn.places;
    };
    const places = {
      get name() {
        return noted().name;
      },
      get steps() {
        return noted().steps;
      },
    };
    return { ...fn, places };
  });
  return { ...summary, functions };
});

/** Returns a file's summary and an index by function name. Records no dependency: the caller must. */
export const partsIn = onceFor((source: SourceFile) => {
  const summary = withNotedPlaces(
    unrecorded(() => lastGoodSummary(source)),
    source,
  );
  return { summary, byName: groupBy(summary.functions, fullName) };
});

const called = (source: SourceFile, name: string): readonly Summary[] => partsIn(source).byName.get(name) ?? [];
const ofModule = (source: SourceFile, name: string): readonly Summary[] =>
  partsIn(source).summary.functions.filter(({ module }) => module === name);
const moduleCalled = (source: SourceFile, name: string): ModuleSummary | undefined =>
  partsIn(source).summary.modules.find((each) => each.name === name);
export const withoutPlaces = (functions: readonly Summary[]) => functions.map(({ places: _, ...rest }) => rest);

const placesOfFunction = defineQuestion('places', (source, name) => called(source, name).map(({ places }) => places));
const oneFunction = defineQuestion('function', (source, name) => withoutPlaces(called(source, name)));
const moduleFunctions = defineQuestion('functions of a module', (source, name) => withoutPlaces(ofModule(source, name)));
const allFunctions = defineQuestion('functions', (source) => withoutPlaces(partsIn(source).summary.functions));
const oneModule = defineQuestion('module', moduleCalled);
const allModules = defineQuestion('modules', (source) => [partsIn(source).summary.modules, partsIn(source).summary.broken]);

/** Returns the file's summaries of `Module.function`, one per arity. */
export function functionsCalled(source: SourceFile, name: string): readonly Summary[] {
  source.note?.(oneFunction, name);
  return called(source, name);
}

export function functionsOfModule(source: SourceFile, name: string): readonly Summary[] {
  source.note?.(moduleFunctions, name);
  return ofModule(source, name);
}

export function moduleIn(source: SourceFile, name: string): ModuleSummary | undefined {
  source.note?.(oneModule, name);
  return moduleCalled(source, name);
}

const owners = new WeakMap<FileSummary, SourceFile>();

/** Returns the file of a summary that came from `lazySummaryOf`. */
export const sourceOfSummary = (file: FileSummary): SourceFile | undefined => owners.get(file);

/** Returns a summary that parses the file, and records a dependency, only when a property other than `path` is read. */
export const summaryIn = onceFor((source: SourceFile): FileSummary => {
  const after = (question: typeof allModules): FileSummary => {
    source.note?.(question);
    return partsIn(source).summary;
  };
  const summary = {
    path: source.path,
    get functions() {
      return after(allFunctions).functions;
    },
    get modules() {
      return after(allModules).modules;
    },
    get broken() {
      return after(allModules).broken;
    },
  };
  owners.set(summary, source);
  return summary;
});

const rewrites = new WeakMap<FileFacts, () => FileSummary>();

/** Makes a copy of a file's IR count as that file. Only the functions that were changed are summarised again. */
export function asRewriteOf(written: FileFacts, copy: FileFacts, changed: readonly FunctionDef[]): FileFacts {
  const starts = new Set(changed.map(({ nameRange }) => nameRange.start));
  const defs = new Map(functionsIn(copy).flatMap((def) => (starts.has(def.nameRange.start) ? [[def.nameRange.start, def]] : [])));
  const summarised = (): FileSummary => {
    const summary = summaryOf(written);
    const again = (fn: Summary, def = defs.get(fn.places.name.start)) =>
      def?.module.name === fn.module ? summariseFunction(copy, def) : fn;
    return { ...summary, functions: summary.functions.map((fn) => again(fn)) };
  };
  rewrites.set(
    copy,
    once(() => apart(summarised)),
  );
  return sharingSourceWith(written, copy);
}

/** Returns the summary of the file's current text. Unlike `lastGoodSummary`, it never falls back to an earlier version. */
export function summaryOf(file: FileFacts): FileSummary {
  const rewrite = rewrites.get(file);
  if (rewrite) return rewrite();
  const source = sourceOf(file);
  source.note?.(wholeText);
  return withNotedPlaces(
    unrecorded(() => source.derived(summarise)),
    source,
  );
}
