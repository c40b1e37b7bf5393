/** The templates of design/code as snippets. Each includes the modules that it calls, so that it compiles alone. */
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { needsKeeper } from '../../../design/code/libcluster/discovery';
import type { Recipe } from '../../../design/code/recipe';
import { recipes } from '../../../design/code/recipes';
import type { SnippetSetup } from '../../../design/code/snippets';
import { root as repository } from '../../root';
import type { Draft } from './draft';

/** The title of each template's snippet, by prefix. */
const titles: Readonly<Record<string, string>> = JSON.parse(
  readFileSync(path.join(repository, 'snippets/source/template-titles.json'), 'utf8'),
);

/** The wizard cuts this template down to a project's stores, so it is no snippet. */
const probeTemplate = 'startup-probe/probe.ex';

const peerClusterImport = /^Code\.require_file\(.*peer_cluster\.exs.*\n\n/;

/** One snippet for each template that is not a drill file. Its path is the prefix: `postgres/stock.ex` is `postgres-stock`. */
export function templateDrafts(root: string): readonly Draft[] {
  const files = readdirSync(path.join(root, 'design/code'), { recursive: true, encoding: 'utf8' })
    .map((file) => file.split(path.sep).join('/'))
    .filter((file) => /\.exs?$/.test(file) && !file.endsWith('.drill.exs') && file !== probeTemplate);
  const texts = new Map(files.map((file) => [file, readTemplate(root, file)]));

  return [...texts].map(([file, text]) => {
    const prefix = prefixOf(file);
    // A test is in no recipe, and needs what its subject does.
    const recipe = recipeOf(file, texts.get(file.replace(/_test\.exs$/, '.ex')) ?? text);
    const setup = [...texts]
      .filter(([other, otherText]) => other !== file && /config|migration/.test(other) && recipe && usesTemplate(recipe, otherText))
      .map(([other]) => `\`${prefixOf(other)}\``);
    const summary = summaryOf(file, text);
    const isTopology = text.includes('config :libcluster');
    const starters = ['`libcluster-supervisor`', ...(needsKeeper(text) ? ['`libcluster-keeper`'] : [])];
    const companions = isTopology ? starters : file.endsWith('.ex') ? setup : [];
    const isMigration = /migration\.exs$/.test(file);
    return {
      prefix,
      title: titles[prefix] ?? summary,
      description: companions.length > 0 ? `${summary} Use with ${companions.join(' and ')}.` : summary,
      // A helper that several options share calls none of their packages.
      needs: (path.dirname(file) in recipes ? recipe?.needs : undefined) ?? (path.dirname(file) === 'libcluster' ? ['libcluster'] : []),
      code: templateCode(root, file),
      template: file,
      setup: templateSetup(root, file),
      ...(file.endsWith('.exs') && !text.startsWith('import Config') && { folder: isMigration ? 'migrations' : 'test' }),
    };
  });
}

/** A template, followed by the modules that it needs, with tab stops for its names. */
export function templateCode(root: string, file: string): string {
  const text = readTemplate(root, file);
  const own = moduleOf(text);
  if (own?.startsWith('MyApp.Repo.Migrations.')) return withTabStops(text.replace(own, `MyApp.Repo.Migrations.\${migration}`), undefined);
  if (peerClusterImport.test(text)) {
    const test = text
      .replace(peerClusterImport, '')
      // Drop the `@moduletag`: in the snippet, PeerCluster is defined after the test, so it is unavailable at the test's compile time.
      .replace(/^ *@moduletag skip: PeerCluster\.unavailable.*\n/m, '')
      .replace('alias MyApp.{PeerCluster, Thing}', 'alias MyApp.PeerCluster\n  alias MyApp.Thing, as: Subject')
      .replace(/(?<![\w.])Thing\b/g, 'Subject');
    const code = `${test}\n${readTemplate(root, 'partition/cluster.exs')}`;
    return withTabStops(code.replaceAll('MyApp.PeerCluster', `${own}.PeerCluster`), own);
  }

  const included = includedTemplates(file, text);
  return included.size > 1 ? withTabStops([...included].join('\n'), 'MyApp.Thing') : withTabStops(text, own);
}

/** A module's template, and those of its recipe that it calls. */
function includedTemplates(file: string, text: string): ReadonlySet<string> {
  const others = (recipeOf(file, text)?.pieces ?? []).filter(([target]) => target.startsWith('lib/')).map(([, other]) => other);
  const included = new Set(file.endsWith('.ex') ? [text] : []);
  for (const one of included) for (const other of others) if (referencedModules(one).includes(moduleOf(other) ?? '')) included.add(other);
  return included;
}

/** Links a template to the recipe with the fewest children among those of its option that use it. */
export function templateSetup(root: string, file: string): SnippetSetup {
  const text = readTemplate(root, file);
  const module = includedTemplates(file, text).size === 1 ? moduleOf(text) : undefined;
  const own = usersOf(text).filter(({ option }) => option === path.dirname(file));
  const [user] = own.sort((a, b) => (a.recipe.children?.length ?? 0) - (b.recipe.children?.length ?? 0));
  return { ...(user && { recipe: [user.option, user.key] }), ...(module !== undefined && module !== 'MyApp.Thing' && { module }) };
}

/**
 * Replaces sample names with tab stops. The module `own` and its submodules take their name from the file; each other name gets its own tab
 * stop.
 */
function withTabStops(code: string, own: string | undefined): string {
  return code.replace(/MyApp(?:\.[A-Z]\w*)*|my[_-]app|(?<![A-Za-z])thing(?![a-z])/g, (name) => {
    if (own && `${name}.`.startsWith(`${own}.`)) return `\${module}${name.slice(own.length)}`;
    // Share the prefix's tab stop, so that renaming `MyApp.Thing` also renames `MyApp.Thing.Raft`.
    const [stop = name] = /^MyApp\.(?:Thing|Repo)\b/.exec(name) ?? [];
    return `\${${stop.replaceAll('.', '_').replace('-', '__')}:${stop}}${name.slice(stop.length)}`;
  });
}

function readTemplate(root: string, file: string): string {
  return readFileSync(path.join(root, 'design/code', file), 'utf8');
}

function moduleOf(text: string): string | undefined {
  return /^defmodule (\S+) do$/m.exec(text)?.[1];
}

/** The sample modules that code refers to, outside documentation and comments. */
function referencedModules(text: string): readonly string[] {
  const code = text.replaceAll('__MODULE__.', `${moduleOf(text)}.`);
  return code.replace(/"""[\s\S]*?"""|^\s*(?:#|@doc ).*/gm, '').match(/MyApp(?:\.[A-Z]\w*)+/g) ?? [];
}

function usesTemplate(recipe: Recipe, text: string): boolean {
  return recipe.pieces.some(([, template]) => template === text);
}

/** The recipes that use a template. Of each option, the most general one comes first. */
function usersOf(text: string): readonly { readonly option: string; readonly key: string; readonly recipe: Recipe }[] {
  return Object.entries(recipes).flatMap(([option, byKey]) =>
    Object.entries(byKey)
      .reverse()
      .flatMap(([key, recipe]) => (typeof recipe !== 'string' && usesTemplate(recipe, text) ? { option, key, recipe } : [])),
  );
}

/** Prefers the option that the template's folder is named after. */
const recipeOf = (file: string, text: string): Recipe | undefined =>
  (usersOf(text).find(({ option }) => option === path.dirname(file)) ?? usersOf(text)[0])?.recipe;

/** Derives a snippet prefix from a path, dropping a repeated last word: `postgres-lock/lock.ex` gives `postgres-lock`. */
function prefixOf(file: string): string {
  return file
    .replace(/\.exs?$/, '')
    .replace(/[/_]/g, '-')
    .replace(/(^|-)(\w+)-\2$/, '$1$2');
}

/** Returns a template's one-sentence description: from a migration's title, a test's name, a config file's comment or the `@moduledoc`. */
function summaryOf(file: string, text: string): string {
  if (/migration\.exs$/.test(file)) return `${titles[prefixOf(file)] ?? 'Tables'}, as an Ecto migration.`;
  const [, test] = /^ {2}test "(.*)"/m.exec(text) ?? [];
  if (test) return `A test: ${test}.${file.endsWith('_test.exs') ? ` Use with \`${prefixOf(file).replace(/-test$/, '')}\`.` : ''}`;
  const [, comment] = /^import Config\n\n((?:#.*\n)+)/.exec(text) ?? [];
  const [, documentation = ''] = /@moduledoc """\n([\s\S]*?)"""/.exec(text) ?? [];
  const paragraph = (comment?.replaceAll('# ', '') ?? documentation).replace(/\s+/g, ' ').replace('`MyApp.Thing`', 'a store');
  return /^.*?\.(?= |$)/.exec(paragraph.trim())?.[0] ?? '';
}
