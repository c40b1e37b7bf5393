/** The `config` calls of a project, and how the settings of a recipe are added to them. */
import { indentationAt, type Range } from '../../core/text/positions';
import type { Draft } from './draft';
import { withLineBreaks } from './line-breaks';
import { drillVariable } from './names';
import { runtimeConfigOf } from './release-config';
import { canStopBoot, guarded, otherGuardsIn } from './release-guard';
import { asList, indented, listAt, maskLiterals, slice, splitTopLevel, statementFrom, withoutAliases } from './source';
import type { ProjectFacts } from './types';

/** The files of a `config` folder that are read, in the order in which they apply. */
export const configFiles = ['config.exs', 'dev.exs', 'test.exs', 'prod.exs', 'releases.exs', 'runtime.exs'] as const;

/** The project's config files. Of the runtime files, only the one that the release loads. */
export function configPathsOf(project: ProjectFacts): readonly string[] {
  const compiled = configFiles.filter((name) => name !== 'releases.exs' && name !== 'runtime.exs');
  return [...compiled.map((name) => `${project.configFolder ?? 'config'}/${name}`), runtimeConfigOf(project)];
}

/** `config :app, Key, …`, or one keyword of `config :app, key: …`. */
export interface Setting {
  readonly path: string;
  readonly app: string;
  /** A module, or an atom without its colon. */
  readonly key: string;
  /** The keyword items under the key. Empty unless the value is a literal keyword list. */
  readonly options: readonly Range[];
  /** The source range of the arguments or value after the key. */
  readonly value: Range;
  /** Whether the setting applies only in the test environment. */
  readonly inTest: boolean;
  /** False if its file or a condition around it rules production out. */
  readonly inProduction: boolean;
}

/** Parses the `config` calls of a file. Skips overrides that apply only during a drill. */
export function settingsIn(path: string, text: string): readonly Setting[] {
  const code = maskLiterals(text);
  return [...code.matchAll(/(?<![\w.:@])config(?:\(\s*|[ \t]+)(?=:\w)/g)].flatMap(({ index, 0: head }) => {
    const [first, second, ...rest] = splitTopLevel(code, statementFrom(code, index + head.length));
    if (!first || !second || slice(text, enclosingLine(code, index)).includes(drillVariable)) return [];
    const inTest = path.endsWith('/test.exs') || testCondition.test(slice(code, enclosingLine(code, index)));
    const inProduction = !inTest && !path.endsWith('/dev.exs') && !isOutsideProduction(code, index);
    const common = { path, app: slice(code, first).slice(1), inTest, inProduction };
    const keywords = (items: readonly Range[]) =>
      (items[0] && asList(code, items[0])?.items) ?? items.filter((item) => /^\w+[?!]?:\s/.test(slice(code, item)));
    if (/^(?::\w+|[A-Z][\w.]*)$/.test(slice(code, second))) {
      const key = withoutAliases(slice(code, second), code).replace(/^:/, '');
      return [
        { ...common, key, options: keywords(rest), value: { start: rest[0]?.start ?? second.end, end: (rest.at(-1) ?? second).end } },
      ];
    }
    return keywords([second, ...rest]).map((item) => {
      const [name = '', key = ''] = /^(\w+[?!]?):\s*/.exec(slice(code, item)) ?? [];
      const value = { start: item.start + name.length, end: item.end };
      return { ...common, key, options: listAt(code, value.start)?.items ?? [], value };
    });
  });
}

/** Matches `if config_env() == :test do` or `:test ->`. */
const testCondition = /\bif\b.*==\s*:test\b|^\s*:test\s*->/;

const environment = String.raw`[ (]+(?:config_env\(\)|Mix\.env(?:\(\))?|env) *`;
const notProduction = String.raw`(?:== *:(?:dev|test)|!= *:prod|in \[(?::(?:dev|test),? *)+\])`;
const productionBranch = new RegExp(String.raw`^\s*if${environment}== *:prod\)? do\b`);
const otherBranch = new RegExp(
  String.raw`^\s*(?:(?:if${environment}${notProduction}(?: and .*)?|unless${environment}== *:prod)\)? do\b|:(?:dev|test) *->)`,
);

/** Whether a block around `offset` runs only in development or tests. */
function isOutsideProduction(code: string, offset: number): boolean {
  const line = enclosingLine(code, offset);
  if (line.end === 0) return false;
  const head = slice(code, line);
  const margin = indentationAt(code, line.end);
  const opening =
    code
      .slice(0, line.start)
      .match(new RegExp(String.raw`^${margin}\S.*`, 'gm'))
      ?.at(-1) ?? '';
  const isOutside = head.trim() === 'else' ? productionBranch.test(opening) : otherBranch.test(head);
  return isOutside || isOutsideProduction(code, line.start + margin.length);
}

/** Returns the nearest line above `offset` with less indentation, or an empty range at the top level. */
function enclosingLine(code: string, offset: number): Range {
  const depth = indentationAt(code, offset).length;
  let end = offset;
  for (const line of code.slice(0, offset).split('\n').reverse()) {
    if (line.trim() !== '' && line.search(/\S/) < depth) return { start: end - line.length, end };
    end -= line.length + 1;
  }
  return { start: 0, end: 0 };
}

/** The `config` folder of a project. */
export class Configuration {
  private readonly folder: string;

  constructor(
    private readonly draft: Draft,
    private readonly project: ProjectFacts,
    /** In an umbrella, the module that only a release with this application has. */
    private readonly guard?: string,
  ) {
    this.folder = project.configFolder ?? 'config';
  }

  /** Returns every setting of this application and key in the files of `configPathsOf`, unless another application guards it. */
  find(app: string, key: string): readonly Setting[] {
    return configPathsOf(this.project)
      .flatMap((path) => {
        const text = this.draft.read(path) ?? '';
        const elsewhere = otherGuardsIn(text, this.guard);
        return settingsIn(path, text).filter(({ value }) => !elsewhere.some(({ start, end }) => start < value.start && value.start < end));
      })
      .filter((setting) => setting.app === app && setting.key === key);
  }

  /**
   * Adds each block of the template to the config file `name`, unless the project already has that setting. A block starts with a comment
   * or `config` after an empty line. Returns the file's path, and the blocks that were added or already present verbatim. In an
   * umbrella, runtime settings that need a variable get a guard.
   */
  add(name: string, template: string, what: string): { readonly path: string; readonly text: string } {
    const forTests = name === 'test.exs';
    const main = this.draft.read(`${this.folder}/config.exs`) ?? '';
    const isInline = forTests && !/^[^#\n]*\bimport_config\b.*(?:env\(?\)?\}|"test)\.exs"/m.test(main);
    const path = name === 'runtime.exs' ? runtimeConfigOf(this.project) : `${this.folder}/${isInline ? 'config.exs' : name}`;
    const existing = this.draft.read(path) ?? 'import Config\n';
    const environment = /^use Mix\.Config/m.test(existing) ? 'Mix.env()' : 'config_env()';
    const blocks = template
      .trim()
      .split(/\n\n(?=#|config )/)
      .slice(1);
    const placed = (block: string) =>
      withLineBreaks((isInline ? `if config_env() == :test do\n${indented(block)}\nend` : block).replaceAll('config_env()', environment));
    const guard = name === 'runtime.exs' && canStopBoot(template) ? this.guard : undefined;
    const applying = otherGuardsIn(existing, guard).reduce((rest, range) => rest.replace(slice(existing, range), ''), existing);
    const isPresent = (block: string) => (guard ? [block, indented(block)] : [block]).some((form) => applying.includes(placed(form)));
    const written = (some: readonly string[]) => (guard && some.length > 0 ? [guarded(some.join('\n\n'), guard)] : some).map(placed);
    const own = blocks.filter((block) => isPresent(block) || !this.has(block, forTests));
    const missing = written(own.filter((block) => !isPresent(block)));
    // Insert before `import_config`, which must stay last so that imported settings override these.
    const end = /(?:^#.*\n)*^import_config\b/m.exec(existing)?.index ?? existing.length;
    const parts = [existing.slice(0, end), ...missing, existing.slice(end)].map((part) => part.trim()).filter((part) => part !== '');
    if (missing.length > 0) this.draft.edit(path, `${parts.join('\n\n')}\n`, what);
    return {
      path,
      text: written(own)
        .map((block) => `${block}\n`)
        .join('\n'),
    };
  }

  /**
   * Whether the project already configures a key that the block sets; for test settings, an option name must match too. On a match outside
   * tests, adds a note for the user.
   */
  private has(block: string, forTests: boolean): boolean {
    for (const { app, key, options } of settingsIn('', block)) {
      const found = this.find(app, key).filter(({ inTest }) => inTest === forTests);
      const names = (text: string, items: readonly Range[]) => items.map((item) => slice(text, item).split(':', 1)[0]);
      const wanted = names(block, options);
      const same = found.find(
        (one) => !forTests || names(this.draft.read(one.path) ?? '', one.options).some((name) => wanted.includes(name)),
      );
      if (!same) continue;
      const call = `config :${app}, ${/^[A-Z]/.test(key) ? key : `:${key}`}`;
      const suggested = block.replace(/^\s*#.*\n/gm, '').replace(/\s+/g, ' ');
      const comparison = suggested.startsWith('config ') ? `Compare it with \`${suggested}\`.` : 'Check that it suits the new code.';
      if (!forTests) this.draft.note('code', `${same.path} already has \`${call}\`, which was not changed. ${comparison}`);
      return true;
    }
    return false;
  }
}
