/** The snippets of VS Code and their section of the manual. */

import { groupBy } from '../../../core/elixir/facts';
import { packageOf } from '../../../core/libraries/functions';
import { packageOfStrategy } from '../../../core/libraries/libcluster';
import type { Snippet } from '../../../design/code/snippets';
import { untestedServiceText } from '../../../design/code/tested';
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
  const sentences = [isConfig && 'For config/*.exs:', description, packages && `Needs ${packages}.`, untestedServiceText(needs)];
  const snippet = {
    prefix,
    title,
    body: snippetBodyOf(code.replace(/^import Config\n\n/, '')),
    description: sentences.filter(Boolean).join(' '),
    setup: { ...(needs.length > 0 && { packages: needs }), ...setup },
  };
  if (isConfig) return { ...snippet, include: ['**/config/*.exs'] };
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

export function snippetsSection(snippets: Snippets): string {
  const families = groupBy(Object.values(snippets), ({ prefix }) => prefix.replace(/-.*/, ''));
  const items = [...families.values()].map((members) => `- ${members.map(({ prefix }) => `\`${prefix}\``).join(', ')}`);
  return `## Snippets

In VS Code, type a prefix such as \`ra-cluster\` in an Elixir file, accept the completion, and press Tab to move through the names and values.

Or run *Netsplit: Insert a Snippet*. It puts \`ra-cluster\` in a new \`lib/my_app/raft.ex\`, or a topology at the end of \`config/runtime.exs\`, which it creates if necessary. It then opens the preview of [what the snippet needs](#what-a-snippet-needs). Without a Mix project, it uses an untitled file.

To stay out of the way of ordinary code, snippets appear once you have typed a prefix up to its first hyphen, such as \`oban-\`, at the start of a line. Outside functions, \`ra\` and \`libcluster\` work without the hyphen. The prefixes \`presence\`, \`relay\` and \`shards\` have no hyphen, and complete outside modules.

Some snippets are offered only in the files where they belong: configuration in \`config/*.exs\`, migrations in \`migrations/\`, and tests in \`test/\`.

Completion fills in your project's names. VS Code's command *Snippets: Insert Snippet* has the same snippets, but guesses the names from the file's path. Other editors get no snippets.

### What a snippet needs

If your project lacks a snippet's packages or settings, *Add what … needs* appears above the inserted code. Fill in the tab stops first, because the action uses the names that you typed. It opens [a preview](editors.md#previews), whose *Apply* also saves the snippet. *Undo* in any changed file reverts it. If only manual steps are left, the action is *Show what … needs*.

It adds these, if missing:

- The packages in \`mix.exs\`. If a package is too old, it raises the requirement or asks you to upgrade.
  \`delta_crdt\` is pinned to the tested version. If you have another, it stays, and you are asked to pin or test it.
- The settings that the code reads, and \`import Config\` in their file.
- The children in your supervision tree. If a process needs an argument that only you know, you must start it yourself.
- The migration, Repo and PubSub that the code uses, if the snippet is the main module of a [recipe](#generated-code).

You can also run the action later from the light bulb, as long as most of the snippet's lines are unchanged. In the configuration of an umbrella, it asks which application starts the snippet.

### Start a \`:ra\` cluster

\`:ra\` needs node names that survive a deploy. \`libcluster-epmd\` and \`libcluster-kubernetes-dns-srv\` connect nodes with such names. So does \`libcluster-topology\`, if you set \`CLUSTER_NODES\`. Avoid a snippet that finds nodes by IP address, such as \`libcluster-dns-poll\`.

1. In \`lib/my_app/raft.ex\`, insert \`ra-cluster\`. Run [*Add what ra-cluster needs*](#what-a-snippet-needs). If the project has neither \`:ra\` nor a discovery other than \`DNSCluster\`, that also adds \`libcluster-topology\`.
2. Set the environment variable \`CLUSTER_NODES\` to the members' node names, separated by commas. Without it, a node in development or tests runs alone.
   In production, also set \`RA_DATA_DIR\` to an absolute path on a persistent disk.
3. Start the nodes. In development, run [*Start a Local Cluster*](editors.md#start-a-local-cluster), or the commands in \`config/runtime.exs\`.
4. Call \`MyApp.Raft.form()\` once, on one node. You can then write and read:

\`\`\`elixir
{:ok, :ok} = MyApp.Raft.command("request-1", {:put, :colour, :green})
{:ok, :green} = MyApp.Raft.get(:colour)
\`\`\`

To build the module from smaller snippets, insert \`ra-machine\` in \`lib/my_app/machine.ex\`. Then insert \`ra-start-cluster\`, \`ra-restart\`, \`ra-command\` and \`ra-query\` in a module of your own. \`ra-add-member\`, \`ra-remove-member\` and \`ra-query-stale\` work both in that module and in the one from \`ra-cluster\`.

### Connect nodes with libcluster

Insert \`libcluster-topology\` in \`config/runtime.exs\`. For a particular discovery strategy, insert its snippet instead, such as \`libcluster-gossip\`. Then run *Add what … needs*, which adds the package and a child that starts libcluster.

\`libcluster-topology\` needs \`CLUSTER_DNS\` or \`CLUSTER_NODES\` in production, or the release does not boot. If the project has discovery already, \`libcluster-dev\` is offered first: it applies only in development. The preview's first line names what the next deploy needs, and says if two topologies have one name.

To place that child yourself, insert \`libcluster-supervisor\` in your list of children. Until something starts libcluster, Netsplit reports that the topology is unused.

The Postgres strategy crashes while its database is down, which stops the application. So for \`libcluster-postgres\`, the action also adds \`libcluster-keeper\` and puts \`Cluster.Supervisor\` under it, even one that you already have.

### All prefixes

${items.join('\n')}
`;
}
