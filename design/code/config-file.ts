/** The `config` calls of a project, and how the settings of a recipe are added to them. */
import { ancestorsOf, type FileFacts } from '../../core/elixir/facts';
import { containsLabel, type Expr, labelOf, pairsOf } from '../../core/elixir/ir';
import { insertSettings, settingsEndIn } from '../../core/project/additions/settings';
import { environmentBit, environmentsAt, environmentsOfPath } from '../../core/project/environment';
import { applyEdits, contains } from '../../core/text/positions';
import type { Draft } from './draft';
import { drillVariable } from './names';
import { runtimeConfigOf } from './release-config';
import { canStopBoot, guarded, otherGuardsIn } from './release-guard';
import { factsIn, importsOf, withLineBreaks } from './syntax';
import { indented, onOneLine } from './text';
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
  readonly file: FileFacts;
  readonly value: Expr;
  /** Whether the setting applies only in the test environment. */
  readonly inTest: boolean;
  /** False if its file or a condition around it rules production out. */
  readonly inProduction: boolean;
}

/** Reads the `config` calls of a file. Skips overrides that apply only during a drill. */
export function settingsIn(path: string, text: string): readonly Setting[] {
  const file = factsIn(text, path);
  const isForDrills = (e: Expr) => e.kind === 'if' && containsLabel(e.condition, new RegExp(drillVariable));
  const isElse = (call: Expr, e: Expr) => e.kind === 'if' && e.alternative && contains(e.alternative.range, call.range);
  return file.exprs.flatMap((call) => {
    const [app, second, third] =
      call.kind === 'call' && call.name === 'config' && (call.local || call.module === 'Config') ? call.args : [];
    if (app?.kind !== 'atom' || !second || ancestorsOf(file, call).some((e) => isForDrills(e) && !isElse(call, e))) return [];
    const environments = environmentsAt(file, call) & environmentsOfPath(path);
    const [inTest, inProduction] = [environments === environmentBit('test'), (environments & environmentBit('prod')) !== 0];
    return (third ? [{ key: second, value: third }] : pairsOf(second)).flatMap(({ key, value }) =>
      key.kind === 'atom' || key.kind === 'alias' ? { path, file, app: app.value, key: labelOf(key), value, inTest, inProduction } : [],
    );
  });
}

export const importsConfig = ({ declarations }: FileFacts): boolean =>
  declarations.some(({ subject }) => subject === 'Config' || subject === 'Mix.Config');

/** Adds settings at the end of a config file, but before its `import_config`. Creates the file if it is missing. */
export function addSettings(draft: Draft, path: string, code: string, what: string): void {
  const [text, file] = [draft.read(path) ?? '', draft.factsOf(path)];
  const added = applyEdits(text, [insertSettings(text, file ? settingsEndIn(file) : text.length, code)]);
  const header = text === '' || (file && !importsConfig(file)) ? 'import Config\n\n' : '';
  draft.edit(path, `${header}${header ? added.trim() : added.trimEnd()}\n`, what);
}

/** The `config` folder of a project. */
export class Configuration {
  constructor(
    private readonly draft: Draft,
    private readonly project: ProjectFacts,
    /** In an umbrella, the module that only a release with this application has. */
    private readonly guard?: string,
  ) {}

  /** Returns every setting of this application and key in the files of `configPathsOf`, unless another application guards it. */
  find(app: string, key: string): readonly Setting[] {
    return configPathsOf(this.project)
      .flatMap((path) => {
        const { text } = this.draft.factsOf(path) ?? {};
        const elsewhere = otherGuardsIn(text ?? '', this.guard);
        return text ? settingsIn(path, text).filter(({ value }) => !elsewhere.some((range) => contains(range, value.range))) : [];
      })
      .filter((setting) => setting.app === app && setting.key === key);
  }

  /**
   * Adds each block of the template to the config file `name`, unless the project already has that setting. A block starts with a comment
   * or `config` after an empty line. Returns the file's path, and the blocks that were added or already present verbatim. In an
   * umbrella, runtime settings that need a variable get a guard.
   */
  add(name: string, template: string, what: string): { readonly path: string; readonly text: string } {
    const { configFolder = 'config' } = this.project;
    const forTests = name === 'test.exs';
    const main = this.draft.factsOf(`${configFolder}/config.exs`);
    const isInline = forTests && !(main && importsOf(main).some((one) => /(?:#\{\}|^test)\.exs$/.test(one)));
    const path = name === 'runtime.exs' ? runtimeConfigOf(this.project) : `${configFolder}/${isInline ? 'config.exs' : name}`;
    const existing = this.draft.read(path) ?? '';
    const file = this.draft.factsOf(path);
    const environment = file?.declarations.some(({ subject }) => subject === 'Mix.Config') ? 'Mix.env()' : 'config_env()';
    const blocks = template
      .trim()
      .split(/\n\n(?=#|config )/)
      .slice(1);
    const placed = (block: string) =>
      withLineBreaks((isInline ? `if config_env() == :test do\n${indented(block)}\nend` : block).replaceAll('config_env()', environment));
    const guard = name === 'runtime.exs' && canStopBoot(template) ? this.guard : undefined;
    const applying = otherGuardsIn(existing, guard).reduce(
      (rest, range) => rest.replace(existing.slice(range.start, range.end), ''),
      existing,
    );
    const isPresent = (block: string) => (guard ? [block, indented(block)] : [block]).some((form) => applying.includes(placed(form)));
    const written = (some: readonly string[]) => (guard && some.length > 0 ? [guarded(some.join('\n\n'), guard)] : some).map(placed);
    const own = blocks.filter((block) => isPresent(block) || !this.has(block, forTests));
    const missing = written(own.filter((block) => !isPresent(block)));
    if (missing.length > 0) addSettings(this.draft, path, missing.join('\n\n'), what);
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
    for (const { app, key, value } of this.project.files.size > 0 ? settingsIn('', block) : []) {
      const found = this.find(app, key).filter(({ inTest }) => inTest === forTests);
      const names = (options: Expr) => pairsOf(options).map((pair) => labelOf(pair.key));
      const same = found.find((one) => !forTests || names(one.value).some((name) => names(value).includes(name)));
      if (!same) continue;
      const call = `config :${app}, ${/^[A-Z]/.test(key) ? key : `:${key}`}`;
      const suggested = onOneLine(block);
      const isPlain = suggested.startsWith('config ');
      const check = isPlain ? `Compare it with \`${suggested}\`.` : 'Check that it suits the new code.';
      const comparison = found.some(({ inProduction }) => inProduction)
        ? check
        : `Production lacks it, so set it there too${isPlain ? `: \`${suggested}\`` : ''}.`;
      if (!forTests) this.draft.note('code', `${same.path} already has \`${call}\`, which was not changed. ${comparison}`);
      return true;
    }
    return false;
  }
}
