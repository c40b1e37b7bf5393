/** Loads the exports of known library modules per version, and finds calls to functions that they do not export. */

import { codeAround } from '../../../analysis/summaries/project-code';
import { ancestorsOf, callsTo, type FileFacts, moduleOf, onceFor } from '../../../elixir/facts';
import { type Call, type Capture, containsAtom, containsLabel } from '../../../elixir/ir';
import table from '../../../libraries/exports.tsv';
import { packageOf, splitName } from '../../../libraries/functions';
import { libraries } from '../../../libraries/index';
import { ambiguous } from '../../../libraries/others';
import { compareVersions, releaseSeriesOf } from '../../../libraries/versions';
import { coverageOf, exactVersionOf, isReportable, unknownNameBasisOf, type VersionCoverage } from '../../../lint/coverage';
import type { Context } from '../../../lint/rule';
import { type ProjectFacts, versionOf } from '../../../project/project';
import { nearest } from '../../../text/nearest';

/** Maps a function name to its arities. */
export type Exports = ReadonlyMap<string, readonly number[]>;

interface LibraryModule {
  /** The package name as in `mix.exs`, or `otp` for Erlang itself. */
  readonly library: string;
  /** From the oldest known version to the newest. */
  readonly versions: readonly { readonly version: string; readonly exports: Exports }[];
}

/** A call or capture of a function that its module does not have. */
export interface UnknownFunction {
  readonly at: Call | Capture;
  readonly module: string;
  readonly name: string;
  readonly arity: number;
  readonly library: string;
  /** The library versions that were checked, oldest first. */
  readonly versions: readonly string[];
  /** The union of the module's exports in those versions. */
  readonly exports: Exports;
  /** How well those versions cover the one that the project uses. */
  readonly coverage: VersionCoverage;
}

/** Maps a commonly invented function to advice on what to call instead. */
export const adviceByInventedFunction = Object.fromEntries(libraries.flatMap((library) => Object.entries(library.instead ?? {})));

export const knownModules = [...new Set(table.match(/\t[:A-Z][\w.]*/g))].map((column) => column.trim());

let cachedModules: ReadonlyMap<string, LibraryModule> | undefined;

function libraryModules(): ReadonlyMap<string, LibraryModule> {
  cachedModules ??= parseExportTable(table);
  return cachedModules;
}

function parseExportTable(text: string): ReadonlyMap<string, LibraryModule> {
  const found = new Map<string, { library: string; versions: { version: string; exports: Map<string, number[]> }[] }>();
  for (const row of text.trimEnd().split(/\r?\n/).slice(1)) {
    const [library = '', version = '', module = '', name = '', arity = ''] = row.split('\t');
    const entry = found.get(module) ?? { library, versions: [] };
    found.set(module, entry);
    let last = entry.versions.find((v) => v.version === version);
    if (!last) entry.versions.push((last = { version, exports: new Map() }));
    last.exports.set(name, [...(last.exports.get(name) ?? []), Number(arity)]);
  }
  for (const { versions } of found.values()) versions.sort((a, b) => compareVersions(a.version, b.version));
  return found;
}

/** Returns, in source order, the calls and captures of functions that are missing from every checked version of their library. */
export function unknownFunctions(file: FileFacts, context: Context): readonly UnknownFunction[] {
  const found: UnknownFunction[] = [];
  const known = libraryModules();
  const consider = (module: string, library: LibraryModule, at: Call | Capture, arity: number): void => {
    if (generatedFunctionPattern.test(at.name)) return;
    if (codeAround(file, context.project).defines(module)) return;
    const { versions, coverage } = versionsToCheck(context.project, module, library);
    const exports = mergeExports(versions.map((v) => v.exports));
    if (versions.length === 0 || exports.get(at.name)?.includes(arity) || expectsMissingFunction(file, at)) return;
    const candidates = [...exports].flatMap(([name, arities]) => (arities.includes(arity) ? name : []));
    // Do not treat a wrong arity as a typo: another version may export the function with that arity.
    const basis = exports.has(at.name)
      ? 'absent'
      : unknownNameBasisOf(at.name, candidates, `${module}.${at.name}` in adviceByInventedFunction);
    if (!isReportable(coverage, basis)) return;
    found.push({ coverage, at, module, name: at.name, arity, library: library.library, versions: versions.map((v) => v.version), exports });
  };
  for (const [name, uses] of [...file.calls, ...file.captures]) {
    const { module } = splitName(name);
    const library = known.get(module);
    if (!library) continue;
    for (const at of uses)
      if (at.kind === 'capture' || !at.blocks) consider(module, library, at, at.kind === 'call' ? at.args.length : at.arity);
  }
  return found.sort((a, b) => a.at.range.start - b.at.range.start || a.at.id - b.at.id);
}

/** Matches compiler-generated functions, which are never reported. */
const generatedFunctionPattern = /^(?:__\w+__|module_info|behaviour_info)$/;

/**
 * Returns the versions in the export table to check against: the project's version if listed, else its neighbours. Returns all of them for
 * OTP or an unlocked version, and none if the table does not apply.
 */
function versionsToCheck(
  project: ProjectFacts | undefined,
  module: string,
  { library, versions }: LibraryModule,
): { readonly versions: LibraryModule['versions']; readonly coverage: VersionCoverage } {
  // OTP removes a function only after deprecating it for a release, so the releases between two listed ones are covered.
  if (library === 'otp')
    return { versions, coverage: (project?.otp?.major ?? 0) > Number(versions.at(-1)?.version) ? 'undescribed' : 'known' };
  const dependency = project?.dependencies.get(library);
  const none = { versions: [], coverage: 'known' } as const;
  if (!dependency) return project || ambiguous.test(module) ? none : { versions, coverage: 'known' };
  if (dependency.unreleased) return none;
  const coverage = coverageOf(project, library);
  if (coverage === 'undescribed' || coverage === 'incompatible') return { versions: versions.slice(-1), coverage };
  const exact = exactVersionOf(project, library);
  const lowest = versionOf(project, library);
  if (lowest !== undefined && !versions.some((v) => releaseSeriesOf(v.version) === releaseSeriesOf(lowest))) return none;
  if (exact === undefined) return { versions, coverage: 'unlocked' };
  const same = versions.find((v) => exact === v.version || exact.startsWith(`${v.version}.`));
  if (same) return { versions: [same], coverage };
  const after = versions.findIndex((v) => compareVersions(v.version, exact) > 0);
  const since = packageOf(library)?.exportsSince;
  return {
    versions: after < 0 ? versions.slice(-1) : versions.slice(Math.max(0, after - 1), after + 1),
    coverage: since !== undefined && compareVersions(exact, since) >= 0 ? 'known' : 'undescribed',
  };
}

function mergeExports(all: readonly Exports[]): Exports {
  if (all.length === 1 && all[0]) return all[0];
  const aritiesOf = (name: string) => [...new Set(all.flatMap((exports) => exports.get(name) ?? []))].sort((a, b) => a - b);
  return new Map(all.flatMap((exports) => [...exports.keys()]).map((name) => [name, aritiesOf(name)]));
}

/** Returns the function names that the file tests with `function_exported?`. A computed name appears as `undefined`. */
const exportCheckedNamesIn = onceFor((file: FileFacts) => {
  const questions = callsTo(file, ['?.function_exported?', 'Kernel.function_exported?', ':erlang.function_exported']);
  return new Set(questions.map(({ args: [, name] }) => (name?.kind === 'atom' ? name.value : undefined)));
});

/**
 * Whether the code expects that the function may be missing: the file tests `function_exported?`, the call rescues the error, or the module
 * sets any `no_warn_undefined`.
 */
function expectsMissingFunction(file: FileFacts, at: Call | Capture): boolean {
  const asked = exportCheckedNamesIn(file);
  if (asked.has(at.name) || asked.has(undefined)) return true;
  const patterns = [...ancestorsOf(file, at)]
    .flatMap((e) => (e.kind === 'try' ? [...e.rescue, ...e.catch] : []))
    .flatMap((clause) => clause.patterns);
  if (patterns.some((pattern) => containsLabel(pattern, /^(?:UndefinedFunctionError|undef)$/))) return true;
  const compile = moduleOf(file, at)?.attributes.get('compile') ?? [];
  return compile.some((value) => containsAtom(value, 'no_warn_undefined'));
}

/** The exported function whose name was probably meant: a few letters differ, or a part of the name is missing. */
export function intendedFunctionName({ name, exports }: UnknownFunction): string | undefined {
  const similar = nearest(name, exports.keys());
  if (similar !== undefined) return similar;
  const longer = [...exports.keys()].filter((known) => known.startsWith(`${name}_`) || known.endsWith(`_${name}`));
  return longer.sort((a, b) => a.length - b.length)[0];
}
