/** Reads the shipped snippets, and fills them with the names that a project declares. */
import { camelCase, fillProjectNames, namesOf } from './names';
import { moduleInPath, moduleNameVariable, withSampleNames } from './snippet-names';
import { maskLiterals, moduleAt } from './source';
import type { ProjectFacts } from './types';

export interface Snippet {
  readonly prefix: string;
  readonly title: string;
  readonly body: readonly string[];
  readonly description: string;
  readonly include?: readonly string[];
  readonly exclude?: readonly string[];
  readonly setup?: SnippetSetup;
}

/** What a snippet needs, as far as its code does not show it. VS Code ignores this field. */
export interface SnippetSetup {
  readonly packages?: readonly string[];
  /** The wizard's recipe that has the snippet's template. */
  readonly recipe?: readonly [option: string, key: string];
  /** The template's name for the module in the first tab stop, unless it is `MyApp.Thing`. */
  readonly module?: string;
}

/**
 * Parses our `.code-snippets` files, whose keys are `PREFIX: TITLE`. Their entries have no `prefix` field: VS Code would match that
 * fuzzily, and offer `oban-worker` for `:ok`. The result is sorted by prefix.
 */
export function parseSnippets(...files: readonly string[]): readonly Snippet[] {
  const entries = files.flatMap((json) => Object.entries<Omit<Snippet, 'prefix' | 'title'>>(JSON.parse(json)));
  const snippets = entries.map(([name, entry]) => {
    const colon = name.indexOf(': ');
    return { prefix: name.slice(0, colon), title: name.slice(colon + 2), ...entry };
  });
  return snippets.sort((a, b) => (a.prefix < b.prefix ? -1 : 1));
}

/** Whether the snippet is a child specification. All others are whole statements. */
export function isListItem({ body }: Snippet): boolean {
  return body[0]?.startsWith('{') === true;
}

export function isConfiguration({ include = [] }: Snippet): boolean {
  return include.some((glob) => glob.includes('/config/'));
}

export function isTopology(snippet: Snippet): boolean {
  return isConfiguration(snippet) && snippet.prefix.startsWith('libcluster-');
}

/** Where a snippet is inserted. */
export interface SnippetTarget {
  /** Without a project, the editor takes the names from the file's path. */
  readonly project?: ProjectFacts | undefined;
  /** Relative to the project. */
  readonly path?: string | undefined;
  /** The document after the cursor. */
  readonly after?: string;
  /** The texts in which to look for a module that the snippet refers to, the most relevant first. */
  readonly sources?: readonly string[];
}

/** The snippet's text, in the snippet syntax of VS Code. */
export function bodyFor(snippet: Snippet, { project, path, after = '', sources = [] }: SnippetTarget): string {
  const needsComma = isListItem(snippet) && /^\s*[A-Z{:%]/.test(maskLiterals(after));
  const body = snippet.body.join('\n').replace(/\$0$/, (cursor) => (needsComma ? `,${cursor}` : cursor));
  const sample = withSampleNames(body);
  const existing = existingModule(sample, sources);
  // An umbrella root has no application name, so fall back to the one in the module that reads the setting.
  const app = project?.app ?? existing?.app;
  if (app === undefined) return body;
  const declared = { ...project, app };
  const { module, repo } = namesOf(declared);
  let text = repo.endsWith('.Repo') ? sample : withRepoAlias(sample);
  if (existing) text = text.replace(`:${existing.sample}}`, `:${existing.name}}`);
  text = fillProjectNames(text, declared, 'thing');
  if (path === undefined) return text;
  // Use the declared namespace, because a path loses capitalization such as `MyAPI`.
  const own = moduleInPath(path).replace(new RegExp(`^${camelCase(app)}(?=(?:Web)?(?:\\.|$))`), module);
  return text.replace(moduleNameVariable, () => own.replace(/[$}\\]/g, '\\$&'));
}

/** Whether the snippet refers to an existing module, which `bodyFor` then looks for in `sources`. */
export function refersToModule({ body }: Snippet): boolean {
  return referenceIn(withSampleNames(body.join('\n'))) !== undefined;
}

/** Completion waits for these files, so it cannot read all of a large project. */
const maxSources = 50;

/** Chooses the files to search for a module that a snippet refers to: those named like one, the application's children, then the rest. */
export function likelySources(paths: readonly string[], project: ProjectFacts | undefined): readonly string[] {
  const children = new Set(project?.supervisors?.flatMap((path) => project.files.get(path)?.match(/[A-Z][\w.]*/g) ?? []));
  const shallowFirst = [...paths].sort().sort((a, b) => a.split('/').length - b.split('/').length);
  const named = shallowFirst.filter((path) => /[/_](?:ra|raft|machine)[/_.]/.test(path));
  const started = shallowFirst.filter((path) => children.has(moduleInPath(path)));
  return [...new Set([...named, ...started, ...shallowFirst])].slice(0, maxSources);
}

/**
 * Returns the placeholder module that a snippet configures or uses as its state machine, and a pattern that finds the real module in
 * source.
 */
function referenceIn(body: string): { readonly sample: string; readonly evidence: RegExp } | undefined {
  if (body.includes(':MyApp.Machine}')) return { sample: 'MyApp.Machine', evidence: /@behaviour :ra_machine\b/ };
  const [, sample, key] = /^\s*config :\S+, \$\{\d+:(MyApp\.(?!Repo)[\w.]+)\}, (\w+):/m.exec(body) ?? [];
  if (sample === undefined) return undefined;
  return { sample, evidence: new RegExp(`_env!?\\(:(\\w+), __MODULE__\\b.*:${key}\\b`) };
}

interface ExistingModule {
  readonly sample: string;
  readonly name: string;
  readonly app: string | undefined;
}

function existingModule(body: string, sources: readonly string[]): ExistingModule | undefined {
  const reference = referenceIn(body);
  if (!reference) return undefined;
  for (const text of sources.filter((source) => reference.evidence.test(source))) {
    const code = maskLiterals(text);
    const found = reference.evidence.exec(code);
    const name = found && moduleAt(code, found.index);
    if (name) return { sample: reference.sample, name, app: found[1] };
  }
  return undefined;
}

/** Adds `as: Repo` to the `alias` line that holds or mirrors the repo's tab stop, because snippets refer to the repo as `Repo`. */
function withRepoAlias(body: string): string {
  const [, stop] = /\$\{(\d+):MyApp\.Repo\}/.exec(body) ?? [];
  return body.replace(/alias \$\{(\d+)[^}]*\}$/gm, (alias, index) => (index === stop ? `${alias}, as: Repo` : alias));
}
