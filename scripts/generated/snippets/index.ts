/** The snippets of VS Code. */

import { packageOf } from '../../../core/libraries/functions';
import { packageOfStrategy, requirementsByStrategy } from '../../../core/libraries/libcluster';
import { recipes } from '../../../design/code/recipes';
import { localConfigName } from '../../../design/code/release-config';
import type { Snippet } from '../../../design/code/snippets';
import { untestedServiceText } from '../../../design/code/tested';
import type { OptionId } from '../../../design/decide/ids';
import { snippetBodyOf } from './body';
import type { Draft } from './draft';
import { sourceDrafts } from './sources';
import { templateDrafts } from './templates';

/** Keyed by title, which VS Code shows beside the prefix. */
export type Snippets = Readonly<Record<string, Snippet>>;

/** All snippets, sorted by prefix. A file in snippets/source replaces the snippet of its `template`, or one with the same prefix. */
export function readSnippets(root: string): Snippets {
  const sources = sourceDrafts(root);
  const templates = templateDrafts(root).filter(({ template }) => !sources.some((source) => source.template === template));
  const drafts = new Map([...templates, ...sources].map((draft) => [draft.prefix, draft]));
  const snippets: Record<string, Snippet> = {};
  for (const draft of [...drafts.values()].sort((a, b) => (a.prefix < b.prefix ? -1 : 1))) {
    if (draft.title in snippets) throw new Error(`Two snippets have the title "${draft.title}".`);
    snippets[draft.title] = snippetOf(draft);
  }
  return snippets;
}

/** The configuration files that see the environment of the running node. A release has evaluated all others in its build. */
const filesReadAtStart = ['runtime.exs', 'releases.exs', 'dev.exs', 'dev.*.exs', 'test.exs', 'test.*.exs', localConfigName];

function snippetOf({ prefix, title, description, needs: listed, code, folder, setup }: Draft): Snippet {
  const strategies = code.match(/(?<=\bstrategy: )[A-Z][\w.]*/g) ?? [];
  const needs = [...new Set([...listed, ...strategies.flatMap((name) => packageOfStrategy(name) ?? [])])];
  const isConfig = code.startsWith('import Config');
  const [option, key = ''] = setup?.recipe ?? [];
  const recipe = option === undefined ? undefined : recipes[option as OptionId][key];
  const asked = [typeof recipe === 'object' && recipe.requirements, ...strategies.map((name) => requirementsByStrategy.get(name))];
  const requirements: Record<string, string> = Object.assign({}, ...asked);
  const packages = needs.map((name) => `${name} ${requirements[name] ?? packageOf(name)?.requirement}`).join(', ');
  const readsEnvironment = isConfig && /\bSystem\.(?:get|fetch)_env\b/.test(code);
  const place = isConfig && `For config/${readsEnvironment ? 'runtime' : '*'}.exs:`;
  const sentences = [place, description, packages && `Needs ${packages}.`, untestedServiceText(needs)];
  const snippet = {
    prefix,
    title,
    body: snippetBodyOf(code.replace(/^import Config\n\n/, '')),
    description: sentences.filter(Boolean).join(' '),
    setup: { ...(needs.length > 0 && { packages: needs }), ...(Object.keys(requirements).length > 0 && { requirements }), ...setup },
  };
  if (isConfig) return { ...snippet, include: (readsEnvironment ? filesReadAtStart : ['*.exs']).map((file) => `**/config/${file}`) };
  if (folder) return { ...snippet, include: [folder === 'test' ? '**/test/**/*.exs' : '**/migrations/*.exs'] };
  return { ...snippet, exclude: ['**/config/*.exs', 'mix.exs'] };
}

const maxCommittedLines = 250;

/** Returns the contents of `committedSnippetsFile` and `builtSnippetsFile`. */
export function snippetFiles(root: string, snippets: Snippets): { readonly committed: string; readonly built: string } {
  const sources = new Set(sourceDrafts(root).map(({ prefix }) => prefix));
  const isCommitted = ({ prefix, body }: Snippet): boolean =>
    sources.has(prefix) || (/^(?:ra|libcluster|dns)-/.test(prefix) && body.length <= maxCommittedLines);
  const all = Object.values(snippets);
  return { committed: serialise(all.filter(isCommitted)), built: serialise(all.filter((snippet) => !isCommitted(snippet))) };
}

/** Returns a `.code-snippets` file, which `parseSnippets` reads back. */
function serialise(snippets: readonly Snippet[]): string {
  return JSON.stringify(Object.fromEntries(snippets.map(({ prefix, title, ...entry }) => [`${prefix}: ${title}`, entry])));
}
