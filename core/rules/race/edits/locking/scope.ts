/** The code that an edit can see, with lookups for its files and functions. */
import { singleFileSources } from '../../../../analysis/sources/project-sources';
import { codeAround } from '../../../../analysis/summaries/project-code';
import { type FileFacts, type FunctionDef, findFunction, findModule, moduleOf, onceFor, textOf } from '../../../../elixir/facts';
import type { Call, Capture, Expr } from '../../../../elixir/ir';
import { addFunction } from '../../../../lint/edits/definitions';
import { freshName } from '../../../../lint/edits/names';
import type { ProjectFacts } from '../../../../project/project';
import type { Callable } from '../ecto-query';

export interface EditScope {
  readonly project: Pick<ProjectFacts, 'code' | 'sources' | 'dependencies'>;
  /** The file of a finding, whose expressions the rule already holds. */
  readonly home?: FileFacts;
  /**
   * Whether the run used SQLite; the project may have other adapters too. SQLite has no row locks, but an immediate transaction excludes
   * all other writers.
   */
  readonly isSqlite?: boolean;
}

export const scopeAround = (home: FileFacts, project: ProjectFacts | undefined): EditScope => ({
  home,
  project: project ?? { code: codeAround(home, undefined), sources: singleFileSources(home), dependencies: new Map() },
});

const fileCache = onceFor(({ home }: EditScope) => new Map<string, FileFacts | undefined>(home && [[home.path, home]]));

/** Returns the facts of a file. They are cached per scene, so that expressions can be compared by identity. */
export function fileAt(scene: EditScope, path: string): FileFacts | undefined {
  const files = fileCache(scene);
  if (!files.has(path)) files.set(path, scene.project.sources.at(path)?.facts());
  return files.get(path);
}

export interface Definition {
  readonly file: FileFacts;
  readonly def: FunctionDef;
}

export function definitionNamed(scene: EditScope, module: string | undefined, name: string, arity: number): Definition | undefined {
  for (const { path } of module === undefined ? [] : [scene.home ?? [], scene.project.sources.homesOf(module)].flat()) {
    const file = fileAt(scene, path);
    const found = file && findModule(file, module);
    const def = found && findFunction(found, name, arity);
    if (file && def) return { file, def };
  }
  return undefined;
}

export const definitionCalled = (scene: EditScope, e: Call | Capture): Definition | undefined =>
  definitionNamed(scene, e.module, e.name, e.kind === 'call' ? e.args.length : e.arity);

/** Returns the name to write for `module` at `near`, shortened by the aliases of the enclosing module. */
export function aliasedModuleName(file: FileFacts, near: Expr, module: string): string {
  const [alias] = (moduleOf(file, near)?.aliases ?? [])
    .filter(([, full]) => module === full || module.startsWith(`${full}.`))
    .sort(([, x], [, y]) => y.length - x.length);
  return alias ? alias[0] + module.slice(alias[1].length) : module;
}

/** Removes comment lines and whitespace, to compare generated code with what the formatter made of it. */
export const withoutLayout = (code: string): string => code.replace(/^[ \t]*#.*/gm, '').replace(/\s/g, '');

/** Returns the name of the private function that `define` generates, and the edit that adds it unless the module already has it. */
export function ensurePrivateFunction(file: FileFacts, near: Expr, wanted: string, define: (name: string) => string): Callable {
  const module = moduleOf(file, near);
  if (module && withoutLayout(textOf(file, module.range)).includes(withoutLayout(define(wanted)))) return { name: wanted, edits: [] };
  const name = freshName(file, near, wanted);
  const added = addFunction(file, near, define(name));
  return { name, edits: added ? [added] : [] };
}
