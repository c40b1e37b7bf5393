/** Records fine-grained cache dependencies on summaries, so that editing one function, or moving code, invalidates only its readers. */

import { type FileFacts, type FunctionDef, functionsIn, groupBy, onceFor } from '../../elixir/facts';
import { withSeparateBudget } from '../../elixir/step-budget';
import { once, withoutRecording } from '../../incremental/reads';
import { defineQuestion, wholeTextQuestion } from '../sources/file-queries';
import { type SourceFile, sharingSourceWith, sourceOf } from '../sources/project-sources';
import { lastGoodSummary } from './last-good-summary';
import { type FileSummary, type ModuleSummary, type Summary, summarise, summariseFunction } from './summary';

const fullName = ({ module, name }: Summary): string => `${module}.${name}`;

/** Wraps a summary so that accessing a function's `places` records a dependency on them. */
const withTrackedPlaces = onceFor((summary: FileSummary, { note }: SourceFile): FileSummary => {
  if (!note) return summary;
  const functions = summary.functions.map((fn): Summary => {
    const noted = (): Summary['places'] => {
      note(placesQuestion, fullName(fn));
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
export const untrackedSummaryOf = onceFor((source: SourceFile) => {
  const summary = withTrackedPlaces(
    withoutRecording(() => lastGoodSummary(source)),
    source,
  );
  return { summary, byName: groupBy(summary.functions, fullName) };
});

const lookUpFunctions = (source: SourceFile, name: string): readonly Summary[] => untrackedSummaryOf(source).byName.get(name) ?? [];
const lookUpModuleFunctions = (source: SourceFile, name: string): readonly Summary[] =>
  untrackedSummaryOf(source).summary.functions.filter(({ module }) => module === name);
const lookUpModule = (source: SourceFile, name: string): ModuleSummary | undefined =>
  untrackedSummaryOf(source).summary.modules.find((each) => each.name === name);
export const withoutPlaces = (functions: readonly Summary[]) => functions.map(({ places: _, ...rest }) => rest);

const placesQuestion = defineQuestion('places', (source, name) => lookUpFunctions(source, name).map(({ places }) => places));
const functionQuestion = defineQuestion('function', (source, name) => withoutPlaces(lookUpFunctions(source, name)));
const moduleFunctionsQuestion = defineQuestion('functions of a module', (source, name) =>
  withoutPlaces(lookUpModuleFunctions(source, name)),
);
const allFunctionsQuestion = defineQuestion('functions', (source) => withoutPlaces(untrackedSummaryOf(source).summary.functions));
const moduleQuestion = defineQuestion('module', lookUpModule);
const allModulesQuestion = defineQuestion('modules', (source) => [
  untrackedSummaryOf(source).summary.modules,
  untrackedSummaryOf(source).summary.broken,
]);

/** Returns the file's summaries of `Module.function`, one per arity. */
export function functionsNamedIn(source: SourceFile, name: string): readonly Summary[] {
  source.note?.(functionQuestion, name);
  return lookUpFunctions(source, name);
}

export function functionsOfModule(source: SourceFile, name: string): readonly Summary[] {
  source.note?.(moduleFunctionsQuestion, name);
  return lookUpModuleFunctions(source, name);
}

export function moduleIn(source: SourceFile, name: string): ModuleSummary | undefined {
  source.note?.(moduleQuestion, name);
  return lookUpModule(source, name);
}

const sourceBySummary = new WeakMap<FileSummary, SourceFile>();

/** Returns the file of a summary that came from `lazySummaryOf`. */
export const sourceOfSummary = (file: FileSummary): SourceFile | undefined => sourceBySummary.get(file);

/** Returns a summary that parses the file, and records a dependency, only when a property other than `path` is read. */
export const lazySummaryOf = onceFor((source: SourceFile): FileSummary => {
  const after = (question: typeof allModulesQuestion): FileSummary => {
    source.note?.(question);
    return untrackedSummaryOf(source).summary;
  };
  const summary = {
    path: source.path,
    get functions() {
      return after(allFunctionsQuestion).functions;
    },
    get modules() {
      return after(allModulesQuestion).modules;
    },
    get broken() {
      return after(allModulesQuestion).broken;
    },
  };
  sourceBySummary.set(summary, source);
  return summary;
});

const rewrittenSummaries = new WeakMap<FileFacts, () => FileSummary>();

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
  rewrittenSummaries.set(
    copy,
    once(() => withSeparateBudget(summarised)),
  );
  return sharingSourceWith(written, copy);
}

/** Returns the summary of the file's current text. Unlike `lastGoodSummary`, it never falls back to an earlier version. */
export function summaryOf(file: FileFacts): FileSummary {
  const rewrite = rewrittenSummaries.get(file);
  if (rewrite) return rewrite();
  const source = sourceOf(file);
  source.note?.(wholeTextQuestion);
  return withTrackedPlaces(
    withoutRecording(() => source.derived(summarise)),
    source,
  );
}
