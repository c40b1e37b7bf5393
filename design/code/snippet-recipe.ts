/** Derives from a snippet's code, and from the wizard's recipe for it, what must be set up around it. All names are sample names. */

import { withMaskedLiterals } from '../../core/elixir/tokens';
import type { OptionId } from '../decide/ids';
import { settingsIn } from './config-file';
import { productionCodeOf } from './deployment/existing';
import { addKeeper, discoveryChild, discoveryChildFor, keeperModule, needsKeeper } from './libcluster/discovery';
import { mainModulePath, type Recipe, type RecipeFile } from './recipe';
import { recipes } from './recipes';
import { ownModuleOf, sampleOf } from './snippet-match';
import { isConfiguration, type Snippet } from './snippets';
import type { ProjectFacts } from './types';

const modulesOf = (code: string): readonly string[] => code.match(/(?<=^defmodule )\S+/gm) ?? [];
const namesIn = (code: string): readonly string[] => code.match(/\bMyApp(?:\.[A-Z]\w*)+/g) ?? [];

/** Returns a recipe without the snippet's own code. `starts` says whether the project starts a child already. */
export function recipeAround(snippet: Snippet, snippets: readonly Snippet[], starts: (child: string) => boolean): Recipe {
  const code = withMaskedLiterals(sampleOf(snippet));
  const { packages: needs = [], recipe: [option, key = ''] = [] } = snippet.setup ?? {};
  if (needsKeeper(code)) return { needs, pieces: [], adapt: (recipe, target) => ({ ...recipe, ...addKeeper(target) }) };
  if (ownModuleOf(snippet) === keeperModule)
    return { needs, pieces: [], adapt: (recipe, target) => ({ ...recipe, children: addKeeper(target).children }) };
  if (settingsIn('', sampleOf(snippet)).some(({ app }) => app === 'libcluster'))
    return { needs, pieces: [], children: starts(discoveryChild) ? [] : [discoveryChild] };
  // A test or a migration runs code that is set up by its own snippet.
  if (snippet.include && !isConfiguration(snippet)) return { needs, pieces: [] };
  const recipe = option === undefined ? undefined : recipes[option as OptionId][key];
  if (typeof recipe === 'object') return isConfiguration(snippet) ? aroundSettings(recipe) : aroundModules(recipe, code, starts);
  return { needs, pieces: isConfiguration(snippet) ? [] : settingsReadBy(code, ownModuleOf(snippet), snippets), ...childOf(code) };
}

/** Adds `libcluster-topology`, without the start commands that the recipe's own settings have. */
export function withTopology(recipe: Recipe, snippets: readonly Snippet[], project: ProjectFacts): Recipe {
  const topology = snippets.find(({ prefix }) => prefix === 'libcluster-topology');
  if (!topology) return recipe;
  const whole = sampleOf(topology).replace(/^# To start three nodes.*\n(?:#.*\n)*/m, '');
  // A release that does not boot without its list of nodes never reaches the DNS branch. Development still needs its own.
  const isListed = [productionCodeOf(project), ...recipe.pieces.map(([, text]) => text)].some((text) =>
    text.includes('raise("CLUSTER_NODES'),
  );
  const settings = isListed ? whole.replace(/^ {2}# The DNS name.*?^ {2}end\n\n/ms, '') : whole;
  return {
    ...recipe,
    needs: [...recipe.needs, 'libcluster'],
    pieces: [...recipe.pieces, ['config/runtime.exs', `import Config\n\n${settings}\n`, `${topology.title}.`]],
    children: [discoveryChildFor(project), ...(recipe.children ?? [])],
  };
}

/** Settings need their library to run, but none of the recipe's modules. */
function aroundSettings({ needs, pieces, children = [] }: Recipe): Recipe {
  const hasTables = pieces.some(([path, template]) => path.includes('/migrations/') && !template.includes('Thing'));
  return {
    needs,
    pieces: pieces.filter(([path, template]) => path === 'config/test.exs' && namesIn(template).length === 0),
    children: children.filter((child) => namesIn(child).length === 0),
    notes: hasTables ? ['The library needs its tables. If the database lacks them, insert its migration snippet in a new migration.'] : [],
  };
}

/** The main module needs the rest of its recipe. A helper module needs only the children that it names, and the settings if it reads any. */
function aroundModules(recipe: Recipe, code: string, starts: (child: string) => boolean): Recipe {
  const defined = modulesOf(code);
  const isInserted = (template: string) => modulesOf(template).some((name) => defined.includes(name));
  const { pieces, children = [], needs } = recipe;
  const main = pieces.find(([path]) => path === mainModulePath) ?? pieces[0];
  if (!main || !isInserted(main[1]))
    return {
      needs,
      pieces: /\bApplication\.\w+_env\b/.test(code) ? pieces.filter(([path]) => path.startsWith('config/')) : [],
      children: children.filter((child) => namesIn(child).some((name) => name !== 'MyApp.Thing' && namesIn(code).includes(name))),
    };
  const unstarted = children.filter((child) => !starts(child)).flatMap(namesIn);
  const isNeeded = ([path, template]: RecipeFile) =>
    path.startsWith('lib/')
      ? !isInserted(template) && modulesOf(template).some((name) => unstarted.includes(name))
      : !path.startsWith('test/');
  return { ...recipe, pieces: pieces.filter(isNeeded) };
}

/** Returns the general configuration snippet, such as `ra-config`, that sets a key which the code reads. */
function settingsReadBy(code: string, own: string, snippets: readonly Snippet[]): readonly RecipeFile[] {
  const read = [...code.matchAll(/\bApplication\.(?:fetch_env!|get_env)\(:(\w+), :(\w+)/g)].map(([, app, key]) => `${app} ${key}`);
  const sets = (one: Snippet) => settingsIn('', sampleOf(one)).some(({ app, key }) => read.includes(`${app} ${key}`));
  const found = snippets.find((one) => isConfiguration(one) && !one.setup?.recipe && /-(?:config|topology)$/.test(one.prefix) && sets(one));
  if (!found) return [];
  const readsOwnKey = /_env!?\(:\w+, __MODULE__\b/.test(code);
  const blocks = blocksOf(sampleOf(found)).filter((block) => readsOwnKey || namesIn(withMaskedLiterals(block)).length === 0);
  const text = blocks.join('\n\n').replace(/\bMyApp\.[A-Z]\w*/g, own);
  return [['config/runtime.exs', `import Config\n\n${text}\n`, `${found.title}.`]];
}

/** Splits settings into blocks, each with its `config` calls and the comments and variables before them. */
export function blocksOf(settings: string): readonly string[] {
  const blocks: string[] = [];
  let pending: string[] = [];
  for (const part of settings
    .replace(/^import Config\n/, '')
    .trim()
    .split(/\n\n(?=#|config )/)) {
    pending.push(part);
    if (settingsIn('', part).length === 0) continue;
    blocks.push(pending.join('\n\n'));
    pending = [];
  }
  return blocks;
}

/** The snippet's first module is a child if it is a process that needs no argument. */
function childOf(code: string): Pick<Recipe, 'children' | 'notes'> {
  const [first = ''] = code.split(/^end$/m);
  const [name] = modulesOf(first);
  if (name === undefined || !/\bdef (?:child_spec|start_link)\(/.test(first)) return {};
  if (/\bdef (?:child_spec|start_link|init)\(_\w*\)/.test(first)) return { children: [name] };
  return { notes: [`\`${name}\` takes an argument, so it was not added to the supervision tree. Start it yourself.`] };
}
