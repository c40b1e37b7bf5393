/** The snippets of VS Code and their section of the manual. `npm run generate` writes both. */

import { groupBy } from '../../../core/elixir/facts';
import { packageOf } from '../../../core/libraries/functions';
import { packageOfStrategy } from '../../../core/libraries/libcluster';
import type { Snippet } from '../../../design/code/snippets';
import { snippetBodyOf } from './body';
import type { Draft } from './draft';
import { sourceDrafts } from './sources';
import { templateDrafts } from './templates';

/** Keyed by title, which VS Code shows beside the prefix. */
export type Snippets = Readonly<Record<string, Snippet>>;

/** All snippets, sorted by prefix. A file in snippets/source replaces the template with the same prefix. */
export function readSnippets(root: string): Snippets {
  const drafts = new Map([...templateDrafts(root), ...sourceDrafts(root)].map((draft) => [draft.prefix, draft]));
  const snippets: Record<string, Snippet> = {};
  for (const draft of [...drafts.values()].sort((a, b) => (a.prefix < b.prefix ? -1 : 1))) {
    if (draft.title in snippets) throw new Error(`Two snippets have the title "${draft.title}".`);
    snippets[draft.title] = snippetOf(draft);
  }
  return snippets;
}

function snippetOf({ prefix, title, description, needs: listed, code, folder, setup }: Draft): Snippet {
  const strategies = code.match(/(?<=\bstrategy: )[A-Z][\w.]*/g) ?? [];
  const needs = [...new Set([...listed, ...strategies.flatMap((name) => packageOfStrategy(name) ?? [])])];
  const isConfig = code.startsWith('import Config');
  const packages = needs.map((name) => `${name} ${packageOf(name)?.requirement}`).join(', ');
  const snippet = {
    prefix,
    title,
    body: snippetBodyOf(code.replace(/^import Config\n\n/, '')),
    description: `${isConfig ? 'For config/*.exs: ' : ''}${description}${packages && ` Needs ${packages}.`}`,
    setup: { ...(needs.length > 0 && { packages: needs }), ...setup },
  };
  if (isConfig) return { ...snippet, include: ['**/config/*.exs'] };
  if (folder) return { ...snippet, include: [folder === 'test' ? '**/test/**/*.exs' : '**/migrations/*.exs'] };
  return { ...snippet, exclude: ['**/config/*.exs', 'mix.exs'] };
}

/** Serialises the snippets as a `.code-snippets` file, which `parseSnippets` reads back. */
export function snippetsFile(snippets: Snippets): string {
  return JSON.stringify(Object.fromEntries(Object.values(snippets).map(({ prefix, title, ...entry }) => [`${prefix}: ${title}`, entry])));
}

export function snippetsSection(snippets: Snippets): string {
  const families = groupBy(Object.values(snippets), ({ prefix }) => prefix.replace(/-.*/, ''));
  const items = [...families.values()].map((members) => `- ${members.map(({ prefix }) => `\`${prefix}\``).join(', ')}`);
  return `## Snippets

In VS Code, type a prefix such as \`ra-cluster\` in an Elixir file, accept the completion, and press Tab to move through the names and values.
The completion's details say what the snippet does and which packages it needs.

Ordinary code brings up no snippet. A prefix completes at the start of a line, from its first hyphen on (\`ra-\`). Outside functions, \`ra\` and \`libcluster\` are enough.
\`presence\`, \`relay\` and \`shards\` complete only outside modules.

A snippet includes its helper modules. Completion fills in your project's names; **Snippets: Insert Snippet** lists the same snippets, with names from the file's path.
Configuration is offered only in \`config/*.exs\`, migrations in \`migrations/\`, and tests in \`test/\`. Other editors get no snippets.

### What a snippet needs

After you insert a snippet, *Add what … needs* appears above it and in the status bar, if the project lacks something.
Fill in the tab stops first: the action uses the names that you typed, saved or not.
It previews its changes, and writes nothing until you choose *Apply*.

It adds the packages, \`import Config\`, the settings that the code reads, and the children of the supervision tree.
For a module that the wizard also generates, it adds the migration, the repo and the PubSub too.
A package that is too old for the snippet gets a newer requirement.

The action stays in the light bulb while most of the snippet's lines are unchanged.
A process that needs an argument from you is not started.
At the root of an umbrella, the action adds only \`import Config\`.

### Start a \`:ra\` cluster

\`:ra\` needs node names that survive a deploy. So connect its nodes with \`libcluster-topology\` and \`CLUSTER_NODES\`, \`libcluster-epmd\` or \`libcluster-kubernetes-dns-srv\`, and not with a snippet that names them by IP address, such as \`libcluster-dns-poll\`.

1. In \`lib/my_app/raft.ex\`, insert \`ra-cluster\`, and apply what it needs: the package, \`ra-config\` and the child.
2. List the members in \`CLUSTER_NODES\`, separated by commas. Without it, a node in development or tests runs alone.
   In production, also set \`RA_DATA_DIR\` to an absolute path on a persistent disk.
3. Start the nodes; a comment in \`config/runtime.exs\` has the commands. On one of them, once, call \`MyApp.Raft.form()\`.

\`\`\`elixir
{:ok, :ok} = MyApp.Raft.command("request-1", {:put, :colour, :green})
{:ok, :green} = MyApp.Raft.get(:colour)
\`\`\`

To write the module yourself, insert \`ra-machine\` in \`lib/my_app/machine.ex\`, and \`ra-start-cluster\`, \`ra-restart\`, \`ra-command\` and \`ra-query\` in a module
of your own. \`ra-add-member\`, \`ra-remove-member\` and \`ra-query-stale\` fit into either.

### Connect nodes with libcluster

Insert \`libcluster-topology\` in \`config/runtime.exs\`, and apply what it needs: the package, and a child that starts libcluster. To place that child yourself, insert \`libcluster-supervisor\`. For another discovery strategy, use
its own \`libcluster-\` snippet in place of \`libcluster-topology\`.
Until the supervisor is there, Netsplit reports that the topology is unused.

### All prefixes

${items.join('\n')}
`;
}
