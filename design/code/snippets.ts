/** Reads the shipped snippets, and fills them with the names that a project declares. */
import { camelCase, fillProjectNames, namesOf } from './names';
import { moduleInPath, moduleNameVariable, withNamesFromPath, withSampleNames } from './snippet-names';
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
  /** The versions of the packages, where the code needs more than the usual one. */
  readonly requirements?: Readonly<Record<string, string>>;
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

/** The names in a project that a new snippet refers to, or must not take. */
export interface KnownNames {
  readonly modules: readonly string[];
  /** The modules with `@behaviour :ra_machine`. */
  readonly machines: readonly string[];
  /** The modules that read a setting under their own name, and the keys that they take from it. */
  readonly readers: readonly { readonly module: string; readonly app: string; readonly keys: readonly string[] }[];
  readonly topologies: readonly string[];
}

/** Where a snippet is inserted. */
export interface SnippetTarget {
  /** Without a project, the editor takes the names from the file's path. */
  readonly project?: ProjectFacts | undefined;
  /** Relative to the project. */
  readonly path?: string | undefined;
  /** The document after the cursor. */
  readonly after?: string;
  readonly known?: KnownNames | undefined;
}

/** The snippet's text, in the snippet syntax of VS Code. */
export function bodyFor(snippet: Snippet, { project, path, after = '', known }: SnippetTarget): string {
  const needsComma = isListItem(snippet) && /^(?:\s|#.*\r?\n)*[A-Z{:%]/.test(after);
  const body = snippet.body.join('\n').replace(/\$0$/, (cursor) => (needsComma ? `,${cursor}` : cursor));
  const existing = known && existingModule(withSampleNames(body), known);
  // An umbrella root has no application name, so fall back to the one in the module that reads the setting.
  const app = project?.app ?? existing?.app;
  const topologies = known?.topologies ?? [];
  const isTaken = app === undefined ? topologies.length > 0 : topologies.includes(app);
  const named = (text: string) =>
    isTaken ? withTopologyName(text, freeName(snippet.prefix.replace(/^libcluster-/, '').replaceAll('-', '_'), topologies)) : text;
  const sample = named(withSampleNames(body));
  if (app === undefined) return isTaken ? withNamesFromPath(sample) : body;
  const declared = { ...project, app };
  const { module, repo } = namesOf(declared);
  let text = repo.endsWith('.Repo') ? sample : withRepoAlias(sample);
  if (existing) text = text.replace(`:${existing.sample}}`, `:${existing.name}}`);
  text = fillProjectNames(text, declared, 'thing');
  if (path === undefined) return text;
  // Use the declared namespace, because a path loses capitalization such as `MyAPI`.
  const own = moduleInPath(path).replace(new RegExp(`^${camelCase(app)}(?=(?:Web)?(?:\\.|$))`), module);
  const taken = [...(known?.modules ?? []), ...Object.keys(project?.defined?.modules ?? {})];
  const [head = ''] = text.replace(moduleNameVariable, '').split('\n', 1);
  const suffix = /^defmodule \$\{\d+:\}(\S*) do$/.exec(head)?.[1];
  const free =
    suffix !== undefined && taken.includes(own + suffix)
      ? freeName(`${own}.${camelCase(fileNameOf(snippet).replaceAll('-', '_'))}`, taken, suffix)
      : own;
  return text.replace(moduleNameVariable, () => free.replace(/[$}\\]/g, '\\$&'));
}

/** The files that are not named after their snippet's prefix. */
const fileNames: Readonly<Record<string, string>> = {
  'ra-cluster': 'raft',
  'ra-group': 'store',
  'ra-raft': 'store',
  'ra-stock-test': 'stock',
};

export const fileNameOf = ({ prefix }: Snippet): string => fileNames[prefix] ?? prefix.replace(/^ra-/, '');

function freeName(name: string, taken: readonly string[], suffix = ''): string {
  for (let number = 1; ; number++) {
    const numbered = number > 1 ? name + number : name;
    if (!taken.includes(numbered + suffix)) return numbered;
  }
}

/** Gives the topology a tab stop of its own. Its first one may be mirrored where the application's name is meant. */
function withTopologyName(body: string, name: string): string {
  const topology = /(?<=\btopologies: \[\s{0,20})\$\{(\d+)(:my_app)?\}(?=: \[)/g;
  const [, stop, sample = ''] = topology.exec(body) ?? [];
  return stop === undefined ? body : body.replace(topology, `\${99:${name}}`).replace(`\${${stop}}`, `\${${stop}${sample}}`);
}

/** Finds the project's module for the placeholder that a snippet uses as its state machine, or that it configures. */
function existingModule(
  body: string,
  { machines, readers }: KnownNames,
): { sample: string; name: string; app: string | undefined } | undefined {
  if (body.includes(':MyApp.Machine}')) return machines[0] ? { sample: 'MyApp.Machine', name: machines[0], app: undefined } : undefined;
  const [, sample, key = ''] = /^ *config :\S+, \$\{\d+:(MyApp\.(?!Repo)[\w.]+)\}, (\w+):/m.exec(body) ?? [];
  const reader = readers.find(({ keys }) => keys.includes(key));
  return sample && reader ? { sample, name: reader.module, app: reader.app } : undefined;
}

/** Adds `as: Repo` to the `alias` line that holds or mirrors the repo's tab stop, because snippets refer to the repo as `Repo`. */
function withRepoAlias(body: string): string {
  const [, stop] = /\$\{(\d+):MyApp\.Repo\}/.exec(body) ?? [];
  return body.replace(/alias \$\{(\d+)(?::[\w.]*)?\}$/gm, (alias, index) => (index === stop ? `${alias}, as: Repo` : alias));
}
