/** Reads the application name, dependencies and releases from `mix.exs`. */

import { branchEndsOf, clausesCalledBy, definitionOf, directDefinitionsOf, reachedFrom } from '../analysis/values/data-flow';
import { evaluate } from '../analysis/values/evaluation/evaluate';
import { alternativesOf, type Entry, entriesOf, lookUp, textOf, type Value } from '../analysis/values/evaluation/value';
import { type FileFacts, type FunctionDef, findModule, firstFound, type ModuleDef } from '../elixir/facts';
import { type Call, children, descendants, type Expr, keywordValue, stringValue, type Tuple, tupleItems, valueOfPair } from '../elixir/ir';
import type { Range } from '../text/positions';
import { environmentNames, environmentsAt, everyEnvironment } from './environment';
import type { Release } from './project';

export interface MixFacts {
  /** The OTP application; absent in an umbrella's own `mix.exs`. */
  readonly app?: string;
  readonly elixir?: { readonly requirement: string; readonly range: Range };
  /** Directory of an umbrella's applications, relative to the file. */
  readonly appsPath?: string;
  readonly configPath?: string;
  readonly lockfile?: string | undefined;
  /** The range of the `package:` value, which marks the project as a published library. */
  readonly packageRange?: Range;
  readonly dependencies: readonly MixDependency[];
  /** The names of the releases in `releases:`. */
  readonly releases: readonly string[];
  /** `runtimeConfigPath` is empty if it is computed or turned off. */
  readonly releaseOptions: readonly (Release & { readonly runtimeConfigPath?: string })[];
  /** The `cookie:` options in `releases:` that are literals. */
  readonly cookies: readonly { readonly value: string; readonly range: Range }[];
}

export interface MixDependency {
  readonly name: string;
  readonly requirement?: string;
  /** Set if the requirement is written in the tuple. */
  readonly requirementRange?: Range;
  /** Whether the source is `path:`, `git:` or `github:` instead of Hex. */
  readonly isElsewhere?: true;
  /** The value of `path:`, or an empty string if it is computed. */
  readonly folder?: string;
  /** Whether only some branches give a `path:`, while others fetch the dependency from Hex or Git. */
  readonly isFolderOptional?: true;
  /** The Mix environments from `only:`, or from the branch that adds the dependency. */
  readonly only?: readonly string[];
  readonly range: Range;
}

/** Reads a `mix.exs`; undefined when no module of the file describes a project. */
export function readMix(file: FileFacts): MixFacts | undefined {
  const module =
    file.modules.find((m) => m.uses.some((u) => u.module === 'Mix.Project')) ??
    file.modules.find((m) => findZeroArityFunction(m, 'project'));
  const project = module && findZeroArityFunction(module, 'project');
  if (!module || !project) return undefined;
  const values = project.clauses.map(({ clause }) => evaluate(file, clause.body)).flatMap(alternativesOf);
  const value = (key: string): Value | undefined => firstFound(values, (each) => lookUp(each, key));
  const app = textOf(value('app'));
  const elixir = value('elixir');
  const requirement = textOf(elixir);
  const appsPath = textOf(value('apps_path'));
  const configPath = textOf(value('config_path'));
  const described = value('package');
  const releases = entriesIn(value('releases'));
  return {
    ...(app !== undefined && { app }),
    ...(elixir && requirement !== undefined && { elixir: { requirement, range: elixir.expr.range } }),
    ...(appsPath !== undefined && { appsPath }),
    ...(configPath !== undefined && { configPath }),
    lockfile: textOf(value('lockfile')),
    ...(described && { packageRange: described.expr.range }),
    dependencies: dependenciesOf(file, module, project),
    releases: releases.map(({ name }) => name),
    releaseOptions: releases.map(releaseOf),
    cookies: releases.flatMap(({ value }) => entriesIn(value)).flatMap(cookieOf),
  };
}

/** The modules that `mod:` names anywhere in a mix.exs, since `application/0` may choose among several. */
export const callbackModulesIn = (file: FileFacts): readonly string[] =>
  file.exprs.flatMap((e) => {
    const value = valueOfPair(e, 'mod');
    const [module] = tupleItems(value && definitionOf(file, value));
    return module?.kind === 'alias' ? module.name : module?.kind === 'atom' ? `:${module.value}` : [];
  });

/**
 * Whether `mix test` warns about race or drill files, because no text in `test_ignore_filters` names their ending. It does not read the
 * `test` directory at an umbrella's root.
 */
export function needsIgnoreFilter(file: FileFacts, kind: 'race' | 'drill'): boolean {
  const filters = file.exprs.flatMap((e) => valueOfPair(e, 'test_ignore_filters') ?? []);
  const texts = [...reachedFrom(filters, (e) => partsUsedBy(file, e))].map((e) => (e.kind === 'sigil' ? e.text : stringValue(e)));
  return readMix(file)?.appsPath === undefined && !texts.some((text) => text?.replaceAll('\\', '').includes(`.${kind}.`));
}

const bodiesOf = (module: ModuleDef | undefined, name: string): readonly Expr[] =>
  (module?.functions ?? []).flatMap((each) => (each.name === name ? each.clauses.map(({ clause }) => clause.body) : []));

/** The children of an expression, and the definition of the variable, attribute or function of this file that it names. */
function partsUsedBy(file: FileFacts, e: Expr): readonly Expr[] {
  const bodies = e.kind === 'call' || e.kind === 'capture' ? bodiesOf(findModule(file, e.module), e.name) : directDefinitionsOf(file, e);
  return [...children(e), ...bodies];
}

function findZeroArityFunction(module: ModuleDef, name: string): FunctionDef | undefined {
  return module.functions.find((f) => f.name === name && f.minArity === 0);
}

const entriesIn = (value: Value | undefined): readonly Entry[] =>
  (value ? alternativesOf(value) : []).flatMap((each) => entriesOf(each) ?? []);

function releaseOf({ name, value }: Entry): MixFacts['releaseOptions'][number] {
  const options = entriesIn(value);
  const templates = textOf(options.find((entry) => entry.name === 'rel_templates_path')?.value);
  const entry = options.find((each) => each.name === 'cookie');
  const literal = textOf(entry?.value);
  const cookie = entry && { ...(literal !== undefined && { value: literal }), range: entry.expr.range };
  const applications = entriesIn(options.find((each) => each.name === 'applications')?.value).map((each) => each.name);
  const runtime = options.find((each) => each.name === 'runtime_config_path')?.value;
  return {
    name,
    ...(runtime && { runtimeConfigPath: runtime.kind === 'text' ? (textOf(runtime) ?? '') : '' }),
    ...(applications.length > 0 && { applications }),
    ...(templates !== undefined && { templates }),
    ...(cookie && { cookie }),
  };
}

/** Adds the dependencies and applications that the release does not reach. `mixes` describes the applications of the umbrella. */
export function withForeignDependencies(release: Release, mixes: readonly MixFacts[]): Release {
  const declared = new Map(mixes.flatMap(({ app, dependencies }) => (app ? [[app, dependencies.map(({ name }) => name)] as const] : [])));
  if (!release.applications?.some((name) => declared.has(name))) return release;
  const reached = new Set(reachedFrom(release.applications, (name) => declared.get(name) ?? []));
  const isForeign = (name: string) => !reached.has(name);
  return {
    ...release,
    foreignDependencies: [...declared.values()].flat().filter(isForeign),
    foreignApps: [...declared.keys()].filter(isForeign),
  };
}

function cookieOf({ name, value, expr }: Entry): MixFacts['cookies'] {
  const literal = name === 'cookie' ? textOf(value) : undefined;
  return literal === undefined ? [] : [{ value: literal, range: expr.range }];
}

// --- dependencies

/**
 * Collects every dependency-shaped tuple in `deps:` and in the functions and attributes that it uses. This is a syntactic search, so it
 * includes conditional dependencies.
 */
function dependenciesOf(file: FileFacts, module: ModuleDef, project: FunctionDef): readonly MixDependency[] {
  const written = project.clauses.flatMap(({ clause }) => findDepsOption(clause.body) ?? []);
  const roots = written.length > 0 ? written : bodiesOf(module, 'deps');
  const parts = reachedFrom(roots, (e) => (e.kind === 'tuple' && dependencyOf(file, e) ? [] : partsUsedBy(file, e)));
  // Handles helpers that build a dependency tuple from their first argument, as in `local_dep(:core, "apps/core")`.
  const builtBy = ({ name, args: [first], range }: Call): readonly MixDependency[] =>
    bodiesOf(module, name)
      .flatMap((body) => [...descendants(body)])
      .flatMap((e) => (e.kind === 'tuple' && e.items[0]?.kind === 'variable' && first && dependencyOf(file, e, first)) || [])
      .map((dependency) => ({ ...dependency, range }));
  const declaredBy = (e: Expr) =>
    e.kind === 'tuple' ? dependencyOf(file, e) : e.kind === 'call' && e.module === module.name && builtBy(e);
  return [...parts].flatMap((e) => declaredBy(e) || []).sort((a, b) => a.range.start - b.range.start);
}

/** Returns the value of the first `deps:` pair anywhere in the body of `project/0`. */
const findDepsOption = (body: Expr): Expr | undefined => [...descendants(body)].flatMap((e) => keywordValue(e, 'deps') ?? [])[0];

const dependencyOptionNames: ReadonlySet<string> = new Set(
  'app branch compile depth env git github hex in_umbrella manager only optional organization override path ref repo runtime sparse subdir submodules system_env tag targets warn_if_outdated'.split(
    ' ',
  ),
);

function dependencyOf(file: FileFacts, e: Tuple, name: Expr | undefined = e.items[0]): MixDependency | undefined {
  const [, second, third] = e.items;
  if (name?.kind !== 'atom' || !second || e.items.length > 3) return undefined;
  const isOptions = (value: Value | undefined): boolean => entriesIn(value).some((entry) => dependencyOptionNames.has(entry.name));
  const [asked, given] = [evaluate(file, second), third && evaluate(file, third)];
  const requirement = textOf(asked.kind === 'text' ? asked : undefined);
  const isRequirement = requirement !== undefined && /^\s*(?:(?:~>|[<>]=?|[!=]=)\s*)?\d/.test(requirement);
  if (third ? !isOptions(given) && !isRequirement : !isRequirement && !isOptions(asked)) return undefined;
  const only = onlyEnvironmentsOf(given ?? asked);
  const sources = alternativesOf(given ?? asked).flatMap((o) => ['path', 'git', 'github'].flatMap((key) => lookUp(o, key) ?? []));
  const [folder] = alternativesOf(given ?? asked).flatMap((o) => lookUp(o, 'path') ?? []);
  const inside = environmentsAt(file, e);
  const environments = only ?? (inside === everyEnvironment ? undefined : environmentNames(inside));
  return {
    name: name.value,
    ...(isRequirement && requirement !== undefined && { requirement }),
    ...(second.kind === 'string' && name === e.items[0] && { requirementRange: second.range }),
    ...(sources.length > 0 && { isElsewhere: true }),
    ...(folder && { folder: textOf(folder) ?? '' }),
    ...(folder && hasBranchWithoutPath(file, third ?? second) && { isFolderOptional: true }),
    ...(environments && { only: environments }),
    range: e.range,
  };
}

/**
 * Whether some branch of the dependency's options has no `path:`. Evaluates each branch separately, since evaluating the whole would merge
 * their lists.
 */
function hasBranchWithoutPath(file: FileFacts, given: Expr): boolean {
  const branches = reachedFrom([given], (e) => [
    ...(branchEndsOf(e) ?? directDefinitionsOf(file, e)),
    ...clausesCalledBy(file, e).map(({ body }) => body),
  ]);
  return [...branches]
    .flatMap((e) => alternativesOf(evaluate(file, e)))
    .some((value) => value.kind === 'text' || (value.kind === 'list' && !value.open && !lookUp(value, 'path')));
}

function onlyEnvironmentsOf(given: Value): readonly string[] | undefined {
  const only = alternativesOf(given).flatMap((o) => lookUp(o, 'only') ?? [])[0];
  if (!only) return undefined;
  const names = (only.kind === 'list' ? only.items : [only]).map((v) => (v.kind === 'atom' ? v.value : undefined));
  return names.includes(undefined) ? undefined : (names as string[]);
}

// --- Elixir and OTP

/** The lowest version that a requirement of Elixir allows, as `[major, minor]`. */
export function lowestVersion(requirement: string): readonly [number, number] | undefined {
  let lowest: [number, number] | undefined;
  for (const alternative of requirement.split(/\bor\b|\|\|/)) {
    const match = /(?:^|~>|>=|==|>)\s*v?(\d+)\.(\d+)/.exec(alternative.trim());
    if (!match) return undefined;
    const version: [number, number] = [Number(match[1]), Number(match[2])];
    if (!lowest || version[0] < lowest[0] || (version[0] === lowest[0] && version[1] < lowest[1])) lowest = version;
  }
  return lowest;
}

/** The lowest OTP major version that Elixir 1.N supports, indexed by N. From Elixir's compatibility table. */
const otpByMinor = [17, 17, 18, 18, 18, 18, 19, 19, 20, 20, 21, 21, 22, 22, 23, 24, 24, 25, 25, 26, 27];

/** The lowest OTP major that a version of Elixir runs on; undefined for versions that are not known. */
export function otpForElixir(version: readonly [number, number]): number | undefined {
  return version[0] === 1 ? otpByMinor[version[1]] : undefined;
}
