import { libraryOf, placeOf, searchFor, spotsIn } from '../../analysis/calls/call-graph';
import { roleOf } from '../../analysis/sources/file-role';
import type { Code } from '../../analysis/summaries/project-code';
import { codeAround } from '../../analysis/summaries/project-code';
import type { Step } from '../../analysis/summaries/summary';
import { type FileFacts, functionClauseOf } from '../../elixir/facts';
import type { Call } from '../../elixir/ir';
import { libraryFunctions } from '../../libraries/functions';
import { codeOf, replaceCode, suggest } from '../../lint/edits/code';
import type { Rule, Suggestion } from '../../lint/rule';
import { tabStop } from '../../lint/suggestion';
import { findOnEveryStart, isContinuedConditionally } from './analysis/cold-start';
import { isRepo } from './analysis/commits';
import { queryMacro } from './edits/ecto-query';

export default {
  id: 'rows-wiped-at-start',
  summary: 'A process deletes all rows of a shared database table when it starts.',
  category: 'consistency',
  severity: 'info',
  hasSuggestions: true,
  rationale: `
    Database rows outlive the process that wrote them. A process that clears a table at startup does so after every crash and on every node that
    starts. The rows of other nodes and of clients that are still connected are lost, and nothing writes them again.

    Delete only stale rows: those of this node, those whose owner is gone, or those past a certain age.

    Reported where \`init/1\`, \`handle_continue/2\` or an application's \`start/2\` deletes every row of a table, directly or in a function it calls. Not
    reported with SQLite, whose tables are local to the node, or if the deletion depends on something that tells a first start from a restart: an
    ETS table of another process, \`:persistent_term\`, a registered process, or the connected nodes.

    Seen in Supabase Realtime, which lost all subscriptions of a tenant when the process that manages them restarted.

    The suggestion limits a direct \`Repo.delete_all\` to the rows of this node. The table needs a column that names the node.`,
  references: ['https://github.com/supabase/realtime/pull/1931', 'https://hexdocs.pm/ecto/Ecto.Repo.html#c:delete_all/2'],
  examples: [
    {
      title: 'Who is online',
      bad: `
        defmodule Chat.Online do
          use GenServer

          def init(_) do
            Chat.Repo.delete_all(Chat.Visitor)
          # ^^^^^^^^^^^^^^^^^^^^
            {:ok, %{}}
          end
        end`,
      suggested: [
        `
        defmodule Chat.Online do
          use GenServer

          import Ecto.Query, only: [from: 2]

          def init(_) do
            Chat.Repo.delete_all(from(r in Chat.Visitor, where: r.node == ^to_string(node())))
            {:ok, %{}}
          end
        end`,
      ],
    },
    {
      title: 'SQL, in another module',
      path: 'lib/depot/listeners.ex',
      project: {
        'lib/depot/subscriptions.ex': `
          defmodule Depot.Subscriptions do
            def clear(conn), do: Postgrex.query(conn, "delete from depot.subscriptions;", [])
          end`,
      },
      bad: `
        defmodule Depot.Listeners do
          use GenServer

          def init(options), do: {:ok, options, {:continue, :connect}}

          def handle_continue(:connect, options) do
            {:ok, conn} = Postgrex.start_link(options)
            Depot.Subscriptions.clear(conn)
          # ^^^^^^^^^^^^^^^^^^^^^^^^^
            {:noreply, conn}
          end
        end`,
    },
    {
      title: 'Only the rows of this node, and a table that is emptied on request',
      good: `
        defmodule Chat.Online do
          use GenServer
          import Ecto.Query

          def init(_) do
            Chat.Repo.delete_all(from(v in Chat.Visitor, where: v.node == ^to_string(node())))
            {:ok, %{}}
          end

          def handle_call(:reset, _from, state) do
            {:reply, Chat.Repo.delete_all(Chat.Visitor), state}
          end
        end`,
    },
  ],
  triggers: {
    words: ['init', 'handle_continue', 'start'],
    when: ({ reaches }) => reaches([wipes.word], { from: ['init', 'handle_continue', 'start'] }),
  },

  *check(file, { project }) {
    // A database that is a file is the node's own.
    if (roleOf(file.path) !== 'production' || ['exqlite', 'esqlite'].some((name) => project?.dependencies.has(name))) return;
    const code = codeAround(file, project);
    for (const e of file.exprs) {
      if (e.kind !== 'call' || !starting.test(functionClauseOf(file, e)?.def.callback ?? '')) continue;
      const wipe = spotsIn(file, e)
        .map((spot) => findOnEveryStart(wipes, code, spot))
        .find(Boolean);
      if (!wipe || isContinuedConditionally(code, file, e)) continue;
      const place = placeOf(wipe);
      yield {
        range: e.callee,
        message:
          "Shared table wiped at startup: every start or restart of this process deletes rows that other nodes still use. Delete only this node's rows, or stale ones.",
        suggestions: () => ownRowsOnly(file, e),
        ...((place.path !== file.path || place.range.start !== e.range.start) && {
          related: [{ message: 'The rows are deleted here.', ...place }],
        }),
      };
    }
  },
} satisfies Rule;

function ownRowsOnly(file: FileFacts, call: Call): readonly Suggestion[] {
  const [schema] = call.args;
  if (!isRepo(call) || schema?.kind !== 'alias') return [];
  const from = queryMacro(file, call, 'from');
  const query = `${from.name}(r in ${codeOf(file, schema.range)}, where: r.${tabStop('node')} == ^to_string(node()))`;
  return suggest(
    'Delete only the rows of this node (needs a column that names the node)',
    ...from.edits,
    replaceCode(file, schema.range, query),
  );
}

const starting = /^(?:Application\.start\/2|GenServer\.(?:init\/1|handle_continue\/2))$/;

const wipes = searchFor(/delete_all|clear_table|truncate|delete\s+from/i, isWipe);

/** Whether a call deletes every row of a table that is not its own. */
function isWipe(code: Code, { calls, args }: Step): boolean {
  if (libraryFunctions.get(calls)?.does === 'empties store') return true;
  const [source] = args;
  if (calls.endsWith('.delete_all') && libraryOf(code, { calls })?.does === 'changes rows') return /^[A-Z]/.test(source?.constant ?? '');
  return /query!?$/.test(calls) && args.some(({ constant = '' }) => everyRow.test(constant));
}

/** SQL that deletes without a condition. */
const everyRow = /\b(?:delete\s+from\s+[\w."]+\s*(?:;|$)|truncate\s)/i;
