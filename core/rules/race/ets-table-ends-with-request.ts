import { type Spot, spotOf, stepAt } from '../../analysis/calls/call-graph';
import { type Entry, entriesOf, lifetimeOf } from '../../analysis/processes/entry-points';
import { lastPart } from '../../analysis/sources/project-sources';
import { lostUpdates } from '../../analysis/stores/lost-updates';
import type { Code } from '../../analysis/summaries/project-code';
import { callsTo, type FileFacts, onceFor } from '../../elixir/facts';
import type { Rule } from '../../lint/rule';
import { etsApi, hasTableOption } from './analysis/stores';
import { tableOwnerSuggestions } from './edits/table-owner';

const controller = `
  defmodule ShopWeb.LoginController do
    def create(conn, _params), do: json(conn, Shop.Attempts.count(conn.remote_ip))
  end`;

const application = (line: string) => `
  defmodule Shop.Application do
    use Application

    def start(_type, _args) do
      ${line}
      Supervisor.start_link([ShopWeb.Endpoint], strategy: :one_for_one)
    end
  end`;

const attempts = (carets = '') => `
  defmodule Shop.Attempts do
    def count(ip) do
      ensure_table()
      :ets.update_counter(:attempts, ip, 1, {ip, 0})
    end

    def ensure_table do
      if :ets.whereis(:attempts) == :undefined do
        :ets.new(:attempts, [:named_table, :public])${carets}
      end
    end
  end`;

export default {
  id: 'ets-table-ends-with-request',
  summary: 'A shared ETS table is created by the first request that needs it, and is deleted when that process exits.',
  category: 'consistency',
  severity: 'warning',
  hasSuggestions: true,
  rationale: `
    An ETS table is deleted when its owner exits, even while other processes use it. If the owner is the process of a request, a page or a job,
    counters reset to zero, stored tokens are lost, and a concurrent request raises \`ArgumentError\`. Tests do not show this, because one process makes
    all the calls there.

    Create the table in \`Application.start/2\`, or in \`init/1\` of a supervised process.

    Reported for a named table without an heir, where no long-lived process reaches the call and nothing else creates the table. It is a warning where
    the table holds counters, and information where it may be a cache.

    Seen in Samgita, whose rate limit never stopped a client that opened a new connection for each request.

    The suggestion creates a public table in \`Application.start/2\`.`,
  references: ['https://www.erlang.org/doc/apps/stdlib/ets.html', 'https://github.com/gsmlg-opt/Samgita'],
  examples: [
    {
      title: 'The count of failed logins is lost when the connection closes',
      project: { 'lib/shop_web/login_controller.ex': controller, 'lib/shop/application.ex': application('Shop.Metrics.attach()') },
      bad: attempts('\n      # ^^^^^^^^'),
      suggested: [{ 'lib/shop/application.ex': application('Shop.Attempts.ensure_table()\n      Shop.Metrics.attach()') }],
    },
    {
      title: 'The application calls it first',
      project: { 'lib/shop_web/login_controller.ex': controller, 'lib/shop/application.ex': application('Shop.Attempts.ensure_table()') },
      good: attempts(),
    },
    {
      title: 'The application creates the table itself',
      project: {
        'lib/shop_web/login_controller.ex': controller,
        'lib/shop/application.ex': application(':ets.new(:attempts, [:named_table, :public])'),
      },
      good: attempts(),
    },
    {
      title: 'A cache that hardly ever hits',
      severity: 'info',
      project: {},
      bad: `
        defmodule Shop.Import do
          use Oban.Worker

          def perform(%{args: %{"currency" => currency}}) do
            if :ets.whereis(:rates) == :undefined, do: :ets.new(:rates, [:named_table, :public])
            #                                          ^^^^^^^^
            :ets.member(:rates, currency) or :ets.insert(:rates, {currency, Shop.Bank.rate(currency)})
            :ok
          end
        end`,
    },
  ],
  triggers: { words: ['named_table'] },

  *check(file, { project }) {
    if (!project || file.calls.has(':ets.give_away') || callsTo(file, [':ets.delete/1']).length > 0) return;
    for (const call of callsTo(file, [':ets.new/2'])) {
      const spot = hasTableOption(file, call, 'named_table') && !hasTableOption(file, call, 'heir') ? spotOf(file, call) : undefined;
      const name = spot && stepAt(spot).args[0]?.constant;
      if (!spot || name === undefined) continue;
      const entries = entriesOf(project.code, spot);
      const first = entries.find(lifetimeOf);
      if (!first || entries.some(mayStay) || isCreatedElsewhere(project.code, name, spot)) continue;
      yield {
        range: call.callee,
        about: name,
        ...(!accumulates(file) && { severity: 'info' as const }),
        message: `ETS table owned by a short-lived process: it is deleted when the ${lifetimeOf(first)} process that created it exits. Create it in \`Application.start/2\`.`,
        suggestions: () => tableOwnerSuggestions(project.code, file, call, name),
        related: [{ message: 'The call comes from here.', path: first.by.path, range: first.by.places.name }],
      };
    }
  },
} satisfies Rule;

/** Whether rows build on earlier ones, so that they cannot be made again as those of a cache can. */
const accumulates = onceFor(
  (file: FileFacts) => callsTo(file, [':ets.update_counter', ':ets.select_count']).length > 0 || lostUpdates(file, etsApi(file)).length > 0,
);

/** Supervisors call `start_link` without a call that is written down. */
function mayStay(entry: Entry): boolean {
  if (entry.kind === 'uncalled') return /^(?:start|start_link|child_spec)$/.test(entry.by.name);
  return entry.kind !== 'task' && lifetimeOf(entry) === undefined;
}

/** Whether a file that names the table, or its module, may create it in a process that stays. */
function isCreatedElsewhere(code: Code, name: string, own: Spot): boolean {
  const files = [name.replace(/^:/, ''), own.by.module].flatMap((word) => code.filesWith([lastPart(word), ':ets.new']));
  return files
    .flatMap(({ functions }) => functions)
    .some((by) =>
      by.steps.some(
        ({ calls, args }, at) => calls === ':ets.new' && (args[0]?.constant ?? name) === name && entriesOf(code, { by, at }).some(mayStay),
      ),
    );
}
