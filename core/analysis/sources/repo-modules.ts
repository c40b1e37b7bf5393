/**
 * Finds the modules that are an Ecto Repo, or forward to one, although their name does not end in `Repo`. Lowering resolves calls of them
 * to `Ecto.Repo`, so that no rule needs to know about them.
 */

import type { Extract } from '../../elixir/extract';
import { callsIn, exprsIn, type FileFacts, type FunctionDef, type ModuleDef, textOf } from '../../elixir/facts';
import { type Call, calledModuleOf, descendants, type Expr, isAtom, isVariable, keywordValue } from '../../elixir/ir';
import { withBlankProse } from '../../elixir/tokens';
import { repoFunctions, repoModule, usualNames } from '../../libraries/ecto';
import { roleOf } from './file-role';

export interface RepoModules {
  /** Equal for two projects with the same such modules and functions. Empty if there are none. */
  readonly key: string;
  /** Whether a call in `text` runs the Repo's function of that name. */
  has(module: string, name: string, text: string): boolean;
  functionsOf(module: string): readonly string[];
  isNamedIn(text: string): boolean;
  /** Rewrites `DB.get` to `Repo.get`, for text searches. */
  withUsualName(text: string): string;
  with(changes: ReadonlyMap<string, string | undefined>): RepoModules;
}

interface ModuleOutline {
  readonly name: string;
  readonly isRepo: boolean;
  /** The functions that are named like a Repo's, each with the modules to which all its clauses pass their first argument. */
  readonly written: readonly (readonly [name: string, targets: readonly string[]])[];
  /** The Repo's functions that a macro or loop may define here. */
  readonly generated: readonly string[];
  /** The modules that its own macros and loops may forward to. Undefined if it has none that forward. */
  readonly generatorTargets: readonly string[] | undefined;
  readonly imports: readonly string[];
  readonly mentions: readonly string[];
}

const hasUsualName = (module: string): boolean => usualNames[repoModule].test(module);
const lastSegmentOf = (module: string): string => module.slice(module.lastIndexOf('.') + 1);

const readSource = '(?:get|get_by|one|all)!?';
const forwardingGeneratorPattern = /\.unquote\(\w+\)\(|\bdefdelegate[ (]unquote\(|\bapply\([^,\n]{1,80}, unquote\(/;

/** Every file is tested when a project opens, and those that match are parsed. */
const candidatePattern = new RegExp(
  [
    String.raw`use[ (]${repoModule}\b`,
    String.raw`def(?:delegate)?[ (]unquote\(`,
    String.raw`def\w{2,20}[ (]${readSource}\(`,
    String.raw`def (${readSource})\((\w+)[^]{0,300}?(?:\.\1\(\2\b|\b\2\s{1,40}\|> [\w.@()]{1,80}\.\1)`,
  ].join('|'),
);

const isCandidate = (path: string, text: string): boolean =>
  candidatePattern.test(text) &&
  (text.includes(repoModule) || /\b(?:insert|update)/.test(text) || forwardingGeneratorPattern.test(text)) &&
  /defmodule[ (][\w.]+(?<!Repo)[\s,]/.test(text) &&
  roleOf(path) === 'production';

export function repoModulesOf(extract: Extract, outlines: ReadonlyMap<string, readonly ModuleOutline[]> = new Map()): RepoModules {
  const functions = repoFunctionsByModule([...outlines.values()].flat());
  const segments = [...functions.keys()].map(lastSegmentOf);
  const isNamedIn = (text: string): boolean => segments.some((segment) => text.includes(segment));
  const repos: RepoModules = {
    key: [...functions].map(String).sort().join(' '),
    has: (module, name, text) => functions.get(module)?.includes(name) === true && isNamedIn(text),
    functionsOf: (module) => functions.get(module) ?? [],
    isNamedIn,
    withUsualName(text) {
      if (!isNamedIn(text)) return text;
      const renames = [...text.matchAll(/\b(\w+),\s*as: (\w+)/g)];
      const isRepo = (written: string, name: string) => {
        const segment = renames.find(([, , short]) => short === written)?.[1] ?? written;
        return [...functions].some(([module, names]) => lastSegmentOf(module) === segment && names.includes(name));
      };
      // The original stays, since another module may have the same last segment.
      return text.replace(/\b([A-Z]\w*)\.([a-z_]+[?!]?)/g, (call, written, name) =>
        isRepo(written, name) ? `${call} Repo.${name}` : call,
      );
    },
    with(changes) {
      const changed = [...changes].filter(([path, text = '']) => outlines.has(path) || isCandidate(path, text));
      if (changed.length === 0) return repos;
      const next = new Map(outlines);
      for (const [path, text = ''] of changed) {
        const file = isCandidate(path, text) ? extract(path, text) : undefined;
        if (!file) next.delete(path);
        else if (!file.broken)
          next.set(
            path,
            file.modules.map((module) => outlineOf(file, module)),
          );
      }
      return repoModulesOf(extract, next);
    },
  };
  return repos;
}

/** A facade forwards a read of any queryable, and a write. A context that merely has an `update/1` is none. */
function repoFunctionsByModule(all: readonly ModuleOutline[]): ReadonlyMap<string, readonly string[]> {
  const isRepo = (module: string) => hasUsualName(module) || all.some((each) => each.isRepo && each.name === module);
  function forwardedBy({ name: own, written, generated, imports, mentions }: ModuleOutline): readonly string[] {
    const generators = all.filter(({ name, generatorTargets }) => generatorTargets && (name === own || imports.includes(name)));
    const generates = generators.some(({ generatorTargets = [] }) => [...generatorTargets, ...mentions].some(isRepo));
    return repoFunctions.filter((name) => {
      const arities = written.filter(([each]) => each === name);
      return arities.length > 0 ? arities.every(([, targets]) => targets.some(isRepo)) : generates && generated.includes(name);
    });
  }
  const found = all
    .filter(({ name }) => !hasUsualName(name))
    .map((each) => [each.name, each.isRepo ? repoFunctions : forwardedBy(each)] as const);
  return new Map(
    found.filter(([, names]) => [/^(?:get|one|all)/, /^(?:insert|update)/].every((kind) => names.some((name) => kind.test(name)))),
  );
}

const modulesIn = (all: readonly Expr[]): readonly string[] => all.flatMap((e) => (e.kind === 'alias' ? e.name : []));

const mentionsOf = (file: FileFacts, module: ModuleDef): readonly string[] => [
  ...new Set([...modulesIn(exprsIn(file, module)), ...module.aliases.map(([, full]) => full)]),
];

/** The modules to whose function of the same name every clause of `def` may pass its first argument. */
export const forwardTargetsOf = (file: FileFacts, def: FunctionDef): readonly string[] =>
  targetsOf(file, def, mentionsOf(file, def.module));

function outlineOf(file: FileFacts, module: ModuleDef): ModuleOutline {
  const text = withBlankProse(textOf(file, module.range));
  const outside = [...module.body, ...[...module.attributes.values()].flat()];
  const words = outside.flatMap(({ range }) => textOf(file, range).match(/\w+[?!]?/g) ?? []);
  const mentions = mentionsOf(file, module);
  const forwarders = module.functions.filter(({ name, kind }) => kind !== 'defp' && repoFunctions.includes(name));
  return {
    name: module.name,
    isRepo: module.uses.some((use) => use.module === repoModule && !isAtom(keywordValue(use.options, 'read_only'), 'true')),
    written: forwarders.map((def) => [def.name, targetsOf(file, def, mentions)]),
    generated: repoFunctions.filter((name) => words.includes(name) || words.includes('__info__')),
    // Quoted code has no IR.
    generatorTargets: forwardingGeneratorPattern.test(text)
      ? [...mentions, ...(text.match(/\b[A-Z]\w*(?:\.[A-Z]\w*)*/g) ?? [])]
      : undefined,
    imports: [...module.imports, ...module.uses].map((each) => each.module),
    mentions,
  };
}

/** A receiver such as `repo()` may be any module in `mentions`. */
function targetsOf(file: FileFacts, def: FunctionDef, mentions: readonly string[]): readonly string[] {
  const [first = [], ...others] = def.clauses.map((own) => {
    const [parameter] = own.clause.patterns;
    const isParameter = (e: Expr | undefined) =>
      !parameter ||
      (parameter.kind !== 'map' && [...descendants(parameter)].some((each) => each.kind === 'variable' && isVariable(e, each.name)));
    const forwards = ({ name, args, local }: Call) => name === def.name && !local && (def.kind === 'defdelegate' || isParameter(args[0]));
    const calls = callsIn(file, own).filter(({ name, local }) => !local && repoFunctions.includes(name));
    const targets = calls.filter(forwards).flatMap((call) => calledModuleOf(call) ?? mentions);
    // A function that runs further statements is the application's own.
    return calls.some((call) => !forwards(call) && targets.includes(calledModuleOf(call) ?? '')) ? [] : targets;
  });
  return first.filter((target) => others.every((targets) => targets.includes(target)));
}
