/** Suggestions that move a library's sessions out of the memory of one node. */

import { definitionOf } from '../../../analysis/values/data-flow';
import { type FileFacts, moduleOf } from '../../../elixir/facts';
import { type Call, type Expr, keywordPair, keywordValue } from '../../../elixir/ir';
import { mnesiaCache } from '../../../libraries/pow';
import { insertAt, replace } from '../../../lint/edits/basic';
import { addChildren } from '../../../lint/edits/children';
import { addConfigAfter, addItemAfter, addItems, editIn, removeItem, suggestionOf } from '../../../lint/edits/lists';
import type { Suggestion } from '../../../lint/rule';
import { tabStop } from '../../../lint/suggestion';
import { isInProduction } from '../../../project/environment';
import type { ProjectFacts } from '../../../project/project';
import { appAt } from '../../../project/project';

export function withSharedStore(file: FileFacts, project: ProjectFacts, call: Call): readonly Suggestion[] {
  const [plug, given] = call.args;
  const options = given && definitionOf(file, given);
  if (plug?.kind !== 'alias' || !options) return [];
  if (plug.name === 'Plug.Session') return inCookie(file, call, options);
  return plug.name === 'Pow.Plug.Session' ? inMnesia(file, project, options) : [];
}

/** The cookie is also encrypted: until now the client could not read the session. */
function inCookie(file: FileFacts, call: Call, options: Expr): readonly Suggestion[] {
  const [store, table] = [keywordValue(options, 'store'), keywordPair(options, 'table')];
  if (!store || !table) return [];
  const salts = ['signing', 'encryption'].filter((use) => !keywordPair(options, `${use}_salt`));
  const [first, second] = salts.map((use) => `${use}_salt: "${tabStop(`session ${use}`)}"`);
  const isEndpoint = moduleOf(file, call)?.uses.some(({ module }) => module === 'Phoenix.Endpoint');
  return suggestionOf(
    {
      title: 'Keep the session in an encrypted cookie',
      caveat: `A cookie holds 4 KB at most.${isEndpoint ? '' : ' Set `secret_key_base`.'}`,
    },
    [
      replace(store.range, ':cookie'),
      first ? replace(table.range, first) : removeItem(file.text, table.range),
      ...(second ? [addItemAfter(file.text, table.range, second)] : []),
    ],
  );
}

function inMnesia(file: FileFacts, project: ProjectFacts, options: Expr): readonly Suggestion[] {
  // Mnesia replicates between connected nodes only.
  if (!project.hasSigns || project.code.versions?.(mnesiaCache.package, mnesiaCache.takesMfaSince)) return [];
  const cache = mnesiaCache.child;
  const given = keywordValue(options, 'otp_app');
  const app = given?.kind === 'atom' ? given.value : appAt(project.apps, file.path)?.name;
  const setting = project.config.find((entry) => entry.app === app && entry.keys.join() === 'pow' && entry.environment === undefined);
  const list = given ? setting?.value : options;
  const path = (given && setting?.path) || file.path;
  const root = project.apps.find(({ name }) => name === app)?.root;
  const included = editIn(project, root ? `${root}/mix.exs` : 'mix.exs', (text) => {
    const extra = /extra_applications: \[(?=:)/.exec(text);
    return extra && !text.includes(':mnesia') ? insertAt(extra.index + extra[0].length, ':mnesia, ') : undefined;
  });
  const edits = [
    list?.kind === 'list' ? editIn(project, path, (text) => addItems(text, list, [`cache_store_backend: ${cache}`])) : undefined,
    addChildren(project, app, () => [`{${cache}, extra_db_nodes: {Node, :list, []}}`, `${cache}.Unsplit`], true),
    ...(included ? [included] : []),
  ];
  return suggestionOf(
    {
      title: 'Keep the sessions in Pow’s replicated Mnesia cache',
      caveat: 'Give Mnesia a persistent directory, and move tests off `EtsCache`.',
    },
    edits,
    file.path,
  );
}

export function withSharedStoreOfChild(file: FileFacts, project: ProjectFacts, child: string): readonly Suggestion[] {
  if (child !== 'Samly.Provider') return [];
  const setting =
    project.config.find((entry) => entry.app === 'samly' && isInProduction(entry)) ??
    project.config.find(({ path }) => path === 'config/config.exs');
  const edit = setting && addConfigAfter(project, setting, 'config :samly, Samly.State, store: Samly.State.Session');
  return suggestionOf({ title: 'Keep the assertion in the Plug session', caveat: 'A cookie holds 4 KB at most.' }, [edit], file.path);
}
