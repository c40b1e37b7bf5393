import { libraryOf, placeOf } from '../../analysis/calls/call-graph';
import { cacheChangedBy, cacheTriggers } from '../../analysis/stores/local-caches';
import { isDrawn } from '../../analysis/stores/request-state';
import { summaryOf } from '../../analysis/summaries/summary-reads';
import { definitionOf } from '../../analysis/values/data-flow';
import type { FileFacts } from '../../elixir/facts';
import { type Call, type Expr, keywordValue } from '../../elixir/ir';
import { namesOf } from '../../libraries/functions';
import { libraries } from '../../libraries/index';
import type { Finding, Rule } from '../../lint/rule';
import { childrenIn } from '../../project/children';
import { runsSeveral } from '../../project/evidence';
import type { ProjectFacts } from '../../project/project';
import { withSharedStore, withSharedStoreOfChild } from './edits/session';

const clustered =
  'defmodule Shop.MixProject do\n  use Mix.Project\n  def project, do: [app: :shop, deps: [{:libcluster, "~> 3.5"}]]\nend\n';

const stores = new Map(libraries.flatMap(({ sessions = {} }) => Object.entries(sessions)));

export default {
  id: 'session-on-one-node',
  summary: 'A session or login code is stored on one node, but the next request may reach another.',
  category: 'availability',
  severity: 'warning',
  hasSuggestions: true,
  rationale: `
    Some libraries store sessions in ETS by default, which is local to one node. With a second replica behind the load balancer, users are
    signed out at random, and every deploy signs out all of them.

    - \`Plug.Session\` with \`store: :ets\`: use \`store: :cookie\`, or a store that all nodes share.
    - Pow: set \`cache_store_backend:\` to its Mnesia cache, or to a backend that uses Redis or the database.
    - Samly: \`config :samly, Samly.State, store: Samly.State.Session\` keeps the assertion in the session.

    The same applies to data that the project keeps in a table, cache, Agent or GenServer, if another request needs it and cannot recompute
    it: a random code or token, or a value that a plug bases a decision on. This is a warning for codes and tokens with several replicas,
    and information otherwise.

    Reported when the project shows signs of a cluster or is deployed with several replicas. With sticky sessions, only deploys lose the
    data; in that case, suppress the rule with a comment that says so.

    Seen in Samly, where a request that reached another host found no assertion.

    The suggestions switch the library's store. There is none for a custom store, which has to move to a database or another shared service.`,
  references: [
    'https://github.com/handnot2/samly/pull/24',
    'https://hexdocs.pm/plug/Plug.Session.ETS.html',
    'https://hexdocs.pm/pow/Pow.Store.Backend.MnesiaCache.html',
    'https://hexdocs.pm/samly/Samly.State.Session.html',
  ],
  examples: [
    {
      title: 'A session in ETS',
      path: 'lib/shop_web/endpoint.ex',
      project: { 'mix.exs': clustered },
      bad: `
        defmodule ShopWeb.Endpoint do
          use Phoenix.Endpoint, otp_app: :shop

          @session [store: :ets, key: "_shop", table: :sessions]
          plug Plug.Session, @session
        # ^^^^^^^^^^^^^^^^^^^^^^^^^^^
        end`,
      good: `
        defmodule ShopWeb.Endpoint do
          use Phoenix.Endpoint, otp_app: :shop

          @session [store: :cookie, key: "_shop", signing_salt: "k3p"]
          plug Plug.Session, @session
        end`,
      suggested: [
        `
          defmodule ShopWeb.Endpoint do
            use Phoenix.Endpoint, otp_app: :shop

            @session [
              store: :cookie,
              key: "_shop",
              signing_salt: "session signing",
              encryption_salt: "session encryption"
            ]
            plug Plug.Session, @session
          end`,
      ],
    },
    {
      title: "Pow's default store, in an umbrella",
      path: 'apps/admin/lib/admin/endpoint.ex',
      project: { 'mix.exs': clustered, 'config/config.exs': 'import Config\n\nconfig :admin, :pow, user: Admin.User, repo: Admin.Repo\n' },
      bad: `
        defmodule Admin.Endpoint do
          use Phoenix.Endpoint, otp_app: :admin
          plug Pow.Plug.Session, otp_app: :admin
        # ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
        end`,
    },
    {
      title: 'Pow with a cache that all nodes share',
      path: 'lib/shop_web/endpoint.ex',
      project: {
        'config/config.exs': 'import Config\n\nconfig :shop, :pow, repo: Shop.Repo, cache_store_backend: Pow.Store.Backend.MnesiaCache\n',
      },
      good: `
        defmodule ShopWeb.Endpoint do
          use Phoenix.Endpoint, otp_app: :shop
          plug Pow.Plug.Session, otp_app: :shop
        end`,
    },
    {
      title: 'One node',
      path: 'lib/shop_web/endpoint.ex',
      project: {},
      good: `
        defmodule ShopWeb.Endpoint do
          use Phoenix.Endpoint, otp_app: :shop
          plug Plug.Session, store: :ets, key: "_shop", table: :sessions
        end`,
    },
    {
      title: 'Samly assertions',
      path: 'lib/shop/application.ex',
      project: {
        'mix.exs': clustered,
        'config/config.exs': 'import Config\n\nconfig :samly, Samly.Provider, idp_id_from: :path_segment\n',
      },
      bad: `
        defmodule Shop.Application do
          use Application

          def start(_type, _args) do
            Supervisor.start_link([ShopWeb.Endpoint, {Samly.Provider, []}], strategy: :one_for_one)
            #                                        ^^^^^^^^^^^^^^^^^^^^
          end
        end`,
      suggested: [
        {
          'config/config.exs': `
          import Config

          config :samly, Samly.Provider, idp_id_from: :path_segment

          config :samly, Samly.State, store: Samly.State.Session`,
        },
      ],
    },
    {
      title: 'A code that the next request sends back',
      path: 'lib/shop/codes.ex',
      project: {
        'mix.exs': clustered,
        'fly.toml': '[http_service]\nmin_machines_running = 2\n',
        'lib/shop_web/login_controller.ex': `
          defmodule ShopWeb.LoginController do
            def create(conn, %{"phone" => phone}), do: json(conn, Shop.Codes.put(phone, Enum.random(1000..9999)))
            def verify(conn, %{"phone" => phone, "code" => code}), do: json(conn, Shop.Codes.take(phone) == code)
          end`,
      },
      bad: `
        defmodule Shop.Codes do
          def put(phone, code), do: Agent.update(__MODULE__, &Map.put(&1, phone, code))
          #                                                   ^^^^^^^
          def take(phone), do: Agent.get_and_update(__MODULE__, &Map.pop(&1, phone))
        end`,
      good: `
        defmodule Shop.Codes do
          def put(phone, code), do: Redix.command!(:redis, ["SET", phone, code, "EX", 300])
          def take(phone), do: Redix.command!(:redis, ["GETDEL", phone])
        end`,
    },
    {
      title: 'Pow in an application that connects its nodes',
      path: 'lib/shop_web/endpoint.ex',
      project: {
        'mix.exs': clustered.replace('\nend', '\n  def application, do: [extra_applications: [:logger]]\nend'),
        'config/config.exs': 'import Config\n\nconfig :shop, :pow, repo: Shop.Repo\n',
        'lib/shop/application.ex': `
          defmodule Shop.Application do
            use Application

            def start(_type, _args) do
              children = [
                {Cluster.Supervisor, [Shop.topologies()]},
                ShopWeb.Endpoint
              ]

              Supervisor.start_link(children, strategy: :one_for_one)
            end
          end`,
      },
      bad: `
        defmodule ShopWeb.Endpoint do
          use Phoenix.Endpoint, otp_app: :shop
          plug Pow.Plug.Session, otp_app: :shop
        # ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
        end`,
      suggested: [
        {
          'config/config.exs': `
          import Config

          config :shop, :pow, repo: Shop.Repo, cache_store_backend: Pow.Store.Backend.MnesiaCache`,
          'lib/shop/application.ex': `
          defmodule Shop.Application do
            use Application

            def start(_type, _args) do
              children = [
                {Cluster.Supervisor, [Shop.topologies()]},
                {Pow.Store.Backend.MnesiaCache, extra_db_nodes: {Node, :list, []}},
                Pow.Store.Backend.MnesiaCache.Unsplit,
                ShopWeb.Endpoint
              ]

              Supervisor.start_link(children, strategy: :one_for_one)
            end
          end`,
          'mix.exs': `
          defmodule Shop.MixProject do
            use Mix.Project
            def project, do: [app: :shop, deps: [{:libcluster, "~> 3.5"}]]
            def application, do: [extra_applications: [:mnesia, :logger]]
          end`,
        },
      ],
    },
  ],
  triggers: {
    words: [...namesOf([...stores.keys()]), ...cacheTriggers.words],
    pattern: new RegExp([...stores.keys(), cacheTriggers.pattern.source].join('|')),
    when: (_, project): boolean => hasSeveralNodes(project),
  },

  *check(file, { project }) {
    if (!project || !hasSeveralNodes(project)) return;
    yield* leftByRequests(file, project);
    for (const e of file.exprs) {
      if (e.kind !== 'call' || e.name !== 'plug') continue;
      const advice = adviceFor(file, e, project);
      if (advice !== undefined) yield { ...inMemory(e, advice), suggestions: () => withSharedStore(file, project, e) };
    }
    for (const [child, { store, unless, below, advice }] of stores) {
      if (store || !childrenIn(file).some(({ module }) => module === child)) continue;
      if (unless?.some((key) => isSet(project, key, below))) continue;
      for (const start of project.children.get(child) ?? []) {
        if (start.path !== file.path) continue;
        yield { ...inMemory(start, advice), suggestions: () => withSharedStoreOfChild(file, project, child) };
      }
    }
  },
} satisfies Rule;

const hasSeveralNodes = ({ hasSigns, replicas }: ProjectFacts): boolean => hasSigns || replicas.some(({ count }) => count > 1);

/** Stores that the project has written itself. */
function* leftByRequests(file: FileFacts, project: ProjectFacts): Iterable<Finding> {
  const { code } = project;
  for (const by of summaryOf(file).functions) {
    for (const [at, step] of by.steps.entries()) {
      const change = { by, at };
      const cache = libraryOf(code, step)?.does === 'fills cache' ? cacheChangedBy(code, change) : undefined;
      if (cache === undefined) continue;
      yield {
        range: placeOf(change).range,
        about: cache,
        ...(!(runsSeveral(project) && isDrawn(code, change)) && { severity: 'info' as const }),
        message:
          'Node-local state shared between requests: the next request may reach another node and miss this entry. Keep it in the database or another shared store.',
        unless: [{ unless: 'no other request asks for it', cache, change }],
      };
    }
  }
}

function adviceFor(file: FileFacts, { args: [plug, given] }: Call, project: ProjectFacts): string | undefined {
  const options = given && definitionOf(file, given);
  const known = plug?.kind === 'alias' ? stores.get(plug.name) : undefined;
  if (!known || known.unless?.some((key) => keywordValue(options, key) || isSet(project, key, known.below))) return undefined;
  const store = keywordValue(options, 'store');
  return !known.store || (store?.kind === 'atom' && store.value === known.store) ? known.advice : undefined;
}

/** Whether the configuration has the key, below another where one is named. */
function isSet(project: ProjectFacts, key: string, below?: string): boolean {
  return project.config.some(({ keys }) => keys.at(-1) === key && (below === undefined || keys.at(-2) === below));
}

function inMemory({ range }: Pick<Expr, 'range'>, advice: string): Finding {
  return {
    range,
    message: `Node-local session store: users are signed out when a request reaches another node. To share sessions, ${advice}.`,
  };
}
