import { evaluate } from '../../analysis/values/evaluation/evaluate';
import { entriesOf, isNil, lookUp, textOf } from '../../analysis/values/evaluation/value';
import { callsTo, exprsIn, type FileFacts, type FunctionClause, functionClauseOf, onceFor, parentOf } from '../../elixir/facts';
import type { Call, Expr } from '../../elixir/ir';
import { functionsWhere, libraryFunctionOf } from '../../libraries/functions';
import { application, gossip, supervisor } from '../../libraries/libcluster';
import type { Context, Finding, Rule } from '../../lint/rule';
import { environmentsAt, environmentsOfPath } from '../../project/environment';
import { isForTrial } from '../../project/manifests';
import { readMix } from '../../project/mix';
import { type TopologyExpr, topologiesIn } from '../../project/topologies';
import { isInteractive } from '../../project/usage/remote';
import { untrustedSource } from './analysis/untrusted';
import { withAllowList, withGossipSecret } from './edits/access';
import { cookieFromEnvironment, withoutManifestCookie, withoutReleaseCookie } from './edits/cookie';

const cookies = ['Node.set_cookie', ':erlang.set_cookie'];
/** Calls that are told which node to reach, or what to run there. */
const remote = [
  'Node.connect',
  ':net_kernel.connect_node',
  ...functionsWhere(({ node, runs }) => node !== undefined && runs !== undefined),
];

const firmware = (carets = '') => `
  defmodule Camera.MixProject do
    use Mix.Project

    @app :camera

    def project, do: [app: @app, deps: [{:nerves, "~> 1.10"}], releases: [{@app, release()}]]

    def release do
      [
        cookie: "#{@app}_cookie",${carets}
        steps: [&Nerves.Release.init/1, :assemble]
      ]
    end
  end`;
const openFirmware = firmware('\n      # ^^^^^^^^^^^^^^^^^^^^^^^^');

export default {
  id: 'cluster-secrets',
  summary: 'A hard-coded cookie, Gossip without a secret, or a request-controlled remote call exposes the cluster.',
  category: 'security',
  severity: 'info',
  hasSuggestions: true,
  rationale: `
    A node that has the cookie can run any code on every other node: the cookie is the password for the whole cluster.

    Reported for:

    - Hard-coded cookies: \`Node.set_cookie(:secret)\`, \`-setcookie\` in \`vm.args\` or \`ERL_FLAGS\`, and \`RELEASE_COOKIE\` in
      \`env.sh\`, a Dockerfile, a Kubernetes manifest or \`fly.toml\`. They are information in Compose files, next to a localhost-only node
      name, and in \`releases:\` in \`mix.exs\`, where \`RELEASE_COOKIE\` can still override them.
    - \`Cluster.Strategy.Gossip\` in production without \`secret:\` (information if it is chosen conditionally). It decodes any datagram
      with \`binary_to_term\` and connects to the node that it names.
    - A module, function or node taken from a request and passed to \`:rpc\`, \`:erpc\`, \`Node.spawn/4\` or \`Node.connect/1\`. This is an
      error: it runs code that an attacker chooses, or connects to the attacker's node.

    Not reported for tests and development, for cookies that are read, copied or filled in by a template, or if the request's value is
    checked against a list. The cookie in the \`mix.exs\` of Nerves firmware is not reported unless the project starts distribution or shows
    signs of a cluster.

    The suggestions read the cookie or Gossip secret from the environment or a Kubernetes Secret, and look up a request's value in an
    allowlist. A committed cookie stays in the Git history, so choose a new one. There is no suggestion for a \`vm.args\` that neither
    belongs to a Mix release nor already uses \`\${…}\` variables.`,
  references: [
    'https://www.erlang.org/doc/system/distributed.html',
    'https://hexdocs.pm/libcluster/Cluster.Strategy.Gossip.html',
    'https://hexdocs.pm/mix/Mix.Tasks.Release.html#module-options',
  ],
  examples: [
    {
      title: 'A cookie in the source',
      bad: `
        def join(node) do
          Node.set_cookie(:stock_secret)
          #               ^^^^^^^^^^^^^
          Node.connect(node)
        end`,
      good: `
        def join(node) do
          Node.set_cookie(String.to_atom(System.fetch_env!("RELEASE_COOKIE")))
          Node.connect(node)
        end`,
      suggested: [
        `
          def join(node) do
            Node.set_cookie(String.to_atom(System.fetch_env!("RELEASE_COOKIE")))
            Node.connect(node)
          end`,
      ],
    },
    {
      title: 'Gossip without a secret',
      path: 'config/runtime.exs',
      bad: `
        import Config

        config :libcluster,
          topologies: [
            lan: [
              strategy: Cluster.Strategy.Gossip
              #         ^^^^^^^^^^^^^^^^^^^^^^^
            ]
          ]`,
      good: `
        import Config

        config :libcluster,
          topologies: [
            lan: [
              strategy: Cluster.Strategy.Gossip,
              config: [secret: System.fetch_env!("CLUSTER_SECRET")]
            ]
          ]`,
      suggested: [
        `
          import Config

          config :libcluster,
            topologies: [
              lan: [
                strategy: Cluster.Strategy.Gossip,
                config: [secret: if(config_env() == :prod, do: System.fetch_env!("CLUSTER_SECRET"))]
              ]
            ]`,
      ],
    },
    {
      title: 'A Mix release',
      path: 'mix.exs',
      bad: `
        defmodule Shop.MixProject do
          use Mix.Project

          def project do
            [
              app: :shop,
              releases: [shop: [cookie: "pYSQXPnK7mk"]]
              #                 ^^^^^^^^^^^^^^^^^^^^^
            ]
          end
        end`,
      suggested: [
        `
          defmodule Shop.MixProject do
            use Mix.Project

            def project do
              [
                app: :shop,
                releases: [shop: []]
              ]
            end
          end`,
      ],
    },
    {
      title: 'Nerves firmware that never starts distribution',
      path: 'mix.exs',
      project: { 'rel/vm.args.eex': '## Do not set -name or -sname here.\n-mode embedded' },
      good: firmware(),
    },
    {
      title: 'Firmware that starts it in its code',
      path: 'mix.exs',
      project: { 'lib/camera.ex': 'defmodule Camera do\n  def join, do: Node.start(:"camera@nerves.local")\nend' },
      bad: openFirmware,
      suggested: [
        `
          defmodule Camera.MixProject do
            use Mix.Project

            @app :camera

            def project, do: [app: @app, deps: [{:nerves, "~> 1.10"}], releases: [{@app, release()}]]

            def release do
              [
                cookie: System.get_env("RELEASE_COOKIE") || Base.encode32(:crypto.strong_rand_bytes(40)),
                steps: [&Nerves.Release.init/1, :assemble]
              ]
            end
          end`,
      ],
    },
    {
      title: 'Firmware that starts it with a flag',
      path: 'mix.exs',
      project: { 'rel/vm.args.eex': '-sname camera' },
      bad: openFirmware,
    },
    {
      title: 'A request chooses what runs',
      severity: 'error',
      bad: `
        defmodule ShopWeb.AdminController do
          use ShopWeb, :controller

          def run(conn, %{"module" => module}) do
            :erpc.call(primary(), String.to_existing_atom("Elixir." <> module), :run, [], 5_000)
            #                     ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
            json(conn, %{})
          end

          defp primary, do: Application.fetch_env!(:shop, :primary)
        end`,
      suggested: [
        `
          defmodule ShopWeb.AdminController do
            use ShopWeb, :controller

            def run(conn, %{"module" => module}) do
              :erpc.call(primary(), Map.fetch!(%{"name" => AllowedModule}, module), :run, [], 5_000)
              json(conn, %{})
            end

            defp primary, do: Application.fetch_env!(:shop, :primary)
          end`,
      ],
    },
    {
      title: 'A VM flag',
      path: 'rel/vm.args.eex',
      bad: `
        -name shop@shop.internal
        -setcookie pYSQXPnK7mk
        #          ^^^^^^^^^^^`,
      suggested: ['-name shop@shop.internal\n'],
    },
    {
      title: 'A Kubernetes manifest',
      path: 'deploy/shop.yaml',
      bad: `
        apiVersion: apps/v1
        kind: StatefulSet
        metadata:
          name: shop
        spec:
          replicas: 3
          template:
            spec:
              containers:
                - name: shop
                  image: registry.example.com/shop:1.0.0
                  env:
                    - name: RELEASE_DISTRIBUTION
                      value: name
                    - name: RELEASE_COOKIE
                      value: "pYSQXPnK7mk"
                      #       ^^^^^^^^^^^`,
      suggested: [
        `
          apiVersion: apps/v1
          kind: StatefulSet
          metadata:
            name: shop
          spec:
            replicas: 3
            template:
              spec:
                containers:
                  - name: shop
                    image: registry.example.com/shop:1.0.0
                    env:
                      - name: RELEASE_DISTRIBUTION
                        value: name
                      - name: RELEASE_COOKIE
                        valueFrom:
                          secretKeyRef:
                            name: erlang-cookie
                            key: cookie`,
      ],
    },
    {
      title: 'A container image',
      path: 'Dockerfile',
      bad: `
        FROM elixir:1.17-slim
        ENV MIX_ENV=prod RELEASE_COOKIE=pYSQXPnK7mk
        #                               ^^^^^^^^^^^
        CMD ["bin/shop", "start"]`,
      suggested: [
        `
          FROM elixir:1.17-slim
          ENV MIX_ENV=prod
          CMD ["bin/shop", "start"]`,
      ],
    },
    {
      title: 'From a secret',
      path: 'deploy/shop.yaml',
      good: `
        apiVersion: apps/v1
        kind: StatefulSet
        metadata:
          name: shop
        spec:
          replicas: 3
          template:
            spec:
              containers:
                - name: shop
                  image: registry.example.com/shop:1.0.0
                  env:
                    - name: RELEASE_COOKIE
                      valueFrom:
                        secretKeyRef: { name: shop, key: cookie }`,
    },
    {
      title: 'Filled in at build time or startup',
      path: 'rel/env.sh.eex',
      good: `
        export RELEASE_COOKIE="$(cat /run/secrets/cookie)"
        export ERL_FLAGS="-setcookie \${CLUSTER_COOKIE}"`,
    },
    {
      title: 'An interactive helper',
      good: `
        defmodule Shop.IEx.Helpers do
          def connect do
            Node.set_cookie(:shop)
            Node.connect(:"shop@127.0.0.1")
          end
        end`,
    },
    {
      title: 'Only as a fallback',
      path: 'rel/env.sh.eex',
      good: `
        [ -z "$RELEASE_COOKIE" ] && export RELEASE_COOKIE="local"
        if [ -z "\${RELEASE_COOKIE}" ]; then
          export RELEASE_COOKIE=local
        fi`,
    },
    {
      title: 'Gossip outside of Kubernetes',
      path: 'config/runtime.exs',
      good: `
        if System.get_env("KUBERNETES_SERVICE_HOST") do
          config :libcluster, topologies: [shop: [strategy: Cluster.Strategy.Kubernetes.DNS, config: [service: "shop", application_name: "shop"]]]
        else
          config :libcluster, topologies: [shop: [strategy: Cluster.Strategy.Gossip]]
        end`,
    },
    {
      title: 'For development',
      path: 'docker-compose.dev.yml',
      good: `
        services:
          shop:
            build: .
            environment:
              RELEASE_COOKIE: dev`,
    },
    {
      title: 'Copied, read, or for tests',
      good: `
        def join(node) do
          Node.set_cookie(node, Node.get_cookie())
          Node.set_cookie(String.to_atom(System.fetch_env!("RELEASE_COOKIE")))
          Node.set_cookie(String.to_atom(System.get_env("SHOP_COOKIE") || "shop"))
          Node.set_cookie(Application.get_env(:shop, :cookie, :shop))
        end`,
    },
    {
      title: 'Gossip with a secret',
      path: 'config/runtime.exs',
      good: `
        config :libcluster,
          topologies: [
            lan: [
              strategy: Cluster.Strategy.Gossip,
              config: [secret: System.fetch_env!("CLUSTER_SECRET")]
            ]
          ]`,
    },
    {
      title: 'The release uses Kubernetes discovery',
      path: 'config/config.exs',
      project: {
        'config/runtime.exs': `
          import Config

          config :libcluster,
            topologies: [
              shop: [
                strategy: Cluster.Strategy.Kubernetes,
                config: [kubernetes_selector: "app=shop", kubernetes_node_basename: "shop"]
              ]
            ]`,
      },
      good: 'config :libcluster, topologies: [shop: [strategy: Cluster.Strategy.Gossip]]',
    },
    {
      title: 'Gossip in development',
      path: 'config/dev.exs',
      good: 'config :libcluster, topologies: [lan: [strategy: Cluster.Strategy.Gossip]]',
    },
    {
      title: 'Checked against an allowlist',
      good: `
        defmodule ShopWeb.AdminController do
          use ShopWeb, :controller

          def run(conn, %{"task" => task}) when task in ["sync", "prune"] do
            :erpc.call(Shop.Cluster.primary(), Shop.Tasks, String.to_existing_atom(task), [], 5_000)
            json(conn, %{})
          end
        end`,
    },
    {
      title: 'A cookie in an attribute',
      bad: `
        defmodule Shop.Cluster do
          @cookie :stock_secret

          def join do
            Node.set_cookie(node(), @cookie)
            #                       ^^^^^^^
          end
        end`,
      suggested: [
        `
          defmodule Shop.Cluster do
            def join do
              Node.set_cookie(node(), String.to_atom(System.fetch_env!("RELEASE_COOKIE")))
            end
          end`,
      ],
    },
    {
      title: 'A compose file',
      path: 'compose.yaml',
      bad: `
        services:
          shop:
            environment:
              - RELEASE_COOKIE=pYSQXPnK7mk
              #                ^^^^^^^^^^^`,
      suggested: [
        `
          services:
            shop:
              environment:
                - RELEASE_COOKIE=\${RELEASE_COOKIE:?}`,
      ],
    },
    {
      title: 'The environment of a release',
      path: 'rel/env.sh.eex',
      bad: `
        export RELEASE_COOKIE='pYSQXPnK7mk'
        #                      ^^^^^^^^^^^`,
      suggested: [`export RELEASE_COOKIE="\${RELEASE_COOKIE:?}"`],
    },
    {
      title: 'Flags in which nothing expands a variable',
      path: 'docker/vm.args',
      bad: `
        -setcookie pYSQXPnK7mk
        #          ^^^^^^^^^^^`,
      suggested: [],
    },
    {
      title: 'A string that is converted',
      bad: `
        defmodule Shop.Cluster do
          @cookie "stock_secret"

          def join do
            Node.set_cookie(String.to_atom(@cookie))
            #               ^^^^^^^^^^^^^^^^^^^^^^^
          end
        end`,
      suggested: [
        `
        defmodule Shop.Cluster do
          def join do
            Node.set_cookie(String.to_atom(System.fetch_env!("RELEASE_COOKIE")))
          end
        end`,
      ],
    },
  ],
  triggers: {
    words: ['cookie', 'Gossip'],
    calls: [...cookies, ...remote],
    manifestWords: ['setcookie', 'RELEASE_COOKIE'],
  },

  *check(file, context) {
    if (isForTrying(file.path)) return;
    yield* setCookies(file);
    yield* releaseCookies(file, context);
    for (const topology of topologiesIn(file)) yield* openGossip(file, context, topology);
    for (const call of callsTo(file, remote)) {
      const runs = libraryFunctionOf(call)?.runs;
      if (runs === undefined || call.args.length > runs + 2) yield* foreignCalls(file, call, runs === undefined ? [0] : [runs, runs + 1]);
    }
  },

  *checkProject(project) {
    for (const setting of project.release) {
      const { name, value, path, valueRange } = setting;
      if (!valueRange || (name !== '-setcookie' && name !== 'RELEASE_COOKIE') || !isWritten(value) || isForTrial(path)) continue;
      // The port of the distribution is mostly closed to who reads the repository.
      yield { path, range: valueRange, message, severity: 'info', suggestions: () => withoutManifestCookie(project, setting, valueRange) };
    }
  },
} satisfies Rule;

/** Whether the cookie itself stands there: not a variable or a template. */
function isWritten(value: string): boolean {
  return /^[\w.,:;!?@#%^&*()+=~/-]+$/.test(value) && value !== 'nocookie';
}

/** Settings of tests and of a developer's machine, and examples of settings. */
const isForTrying = (path: string): boolean =>
  environmentsOfPath(path) === 2 || /(?:^|\/)dev\/|(?:^|[/._-])(?:example|sample)[._-][^/]*\.exs$/.test(path);

/** Whether the expression runs in production, beside other environments or alone. */
const isForProduction = (file: FileFacts, e: Expr): boolean => (environmentsAt(file, e) & environmentsOfPath(file.path) & 4) !== 0;

const message = 'Hard-coded cookie: anyone who has it and can reach a node can run code there. Read it from the environment.';

function* setCookies(file: FileFacts): Iterable<Finding> {
  // A script beside the system is run by hand, mostly to try something out.
  if (file.path.endsWith('.exs') && !/(?:^|\/)config\//.test(file.path)) return;
  for (const call of callsTo(file, cookies)) {
    const cookie = call.args.at(-1);
    const value = cookie && evaluate(file, cookie);
    const written = value && textOf(value);
    if (!cookie || written === undefined || written === 'nocookie' || !isForProduction(file, call) || isInteractive(file, call)) continue;
    yield { range: cookie.range, message, suggestions: () => cookieFromEnvironment(file, call, cookie) };
  }
}

/** `releases:` of Mix, which `RELEASE_COOKIE` can still replace. */
function* releaseCookies(file: FileFacts, context: Context): Iterable<Finding> {
  if (!/(?:^|\/)mix\.exs$/.test(file.path)) return;
  const mix = readMix(file);
  // Unlike other releases, firmware boots without distribution.
  const isFirmware = mix?.dependencies.some(({ name }) => name === 'nerves') ?? false;
  if (isFirmware && !showsDistribution(context)) return;
  const isRead = isFirmware || (context.project?.release.some(({ value }) => value.includes('[:cookie]')) ?? false);
  for (const { range } of mix?.cookies ?? [])
    yield { range, message, severity: 'info', suggestions: () => withoutReleaseCookie(file, range, isRead) };
}

/** Whether the project is seen to give its node a name, or to talk to others. */
function showsDistribution({ project }: Context): boolean {
  if (!project) return false;
  if (project.hasSigns || project.release.some(({ name }) => name === '-name' || name === '-sname')) return true;
  return ['Node.start', ':net_kernel.start'].some((start) =>
    project.code.filesWith([start]).some(({ functions }) => functions.some(({ steps }) => steps.some(({ calls }) => calls === start))),
  );
}

function* openGossip(file: FileFacts, context: Context, topology: TopologyExpr): Iterable<Finding> {
  const { strategy, strategyName, environment, config } = topology;
  if (!strategy || strategyName !== gossip || environment === 'dev' || environment === 'test') return;
  const value = config && evaluate(file, config.value);
  if (value ? value.kind !== 'list' || value.open || !entriesOf(value) : topology.open) return;
  const secret = lookUp(value, 'secret');
  const isLocal = /^127\./.test(textOf(lookUp(value, 'if_addr')) ?? '');
  if ((secret && !isNil(secret)) || isLocal || isCompleted(context, topology.name) || isReplaced(context, file, topology.name)) return;
  if (context.project && !context.project.code.names(supervisor)) return;
  if (hasAlternative(file, topology)) return;
  yield {
    range: strategy.value.range,
    ...(isConditional(file, topology.options) && { severity: 'info' as const }),
    message:
      'Gossip without a secret: any datagram is decoded with `binary_to_term`, and libcluster connects to the node that it names. Set `secret:` under `config:`.',
    suggestions: () => withGossipSecret(file, topology),
  };
}

/** Whether something else than Mix's environment decides if the expression is reached. */
function isConditional(file: FileFacts, e: Expr): boolean {
  for (let at = e, parent = parentOf(file, e); parent; at = parent, parent = parentOf(file, parent)) {
    const isBranching = parent.kind === 'if' || parent.kind === 'case' || parent.kind === 'cond';
    if (isBranching && environmentsAt(file, at) === environmentsAt(file, parent)) return true;
  }
  return false;
}

/** Whether the file has another strategy to choose instead, which does not find nodes by datagrams: then this one is mostly for those who try it out. */
function hasAlternative(file: FileFacts, { options }: TopologyExpr): boolean {
  const listOf = (e: Expr): Expr | undefined => {
    const entry = parentOf(file, e);
    return entry && parentOf(file, entry);
  };
  return topologiesIn(file).some(
    ({ options: other, strategyName, environment }) =>
      strategyName !== undefined &&
      strategyName !== gossip &&
      environment !== 'dev' &&
      environment !== 'test' &&
      listOf(other) !== listOf(options),
  );
}

/** Whether another file of the configuration adds the secret. */
function isCompleted({ project }: Context, name: string): boolean {
  const path = ['topologies', name, 'config', 'secret'];
  return (project?.config ?? []).some(
    ({ app, keys }) => app === application && keys.length === 4 && keys.every((key, i) => key === path[i]),
  );
}

/** Whether a file that is read later in production says anew what this topology is: then that is looked at. */
function isReplaced({ project }: Context, file: FileFacts, name: string): boolean {
  const isLater = (path: string): boolean => /(?:^|\/)config\/(?:runtime|releases|prod)\b/.test(path);
  return (
    !isLater(file.path) &&
    (project?.topologies ?? []).some((other) => other.name === name && isLater(other.path) && other.strategy !== undefined)
  );
}

function* foreignCalls(file: FileFacts, call: Call, indices: readonly number[]): Iterable<Finding> {
  if (isCompared(file, call)) return;
  const named = indices.flatMap((index, position) => {
    const argument = call.args[index];
    const source = argument && untrustedSource(file, argument);
    const what = index === 0 ? 'node' : position === 0 ? 'module' : 'function';
    return source ? [{ argument, source, what } as const] : [];
  });
  const [first] = named;
  if (!first) return;
  yield {
    range: first.argument.range,
    message:
      first.what === 'node'
        ? 'Untrusted node name: a request chooses the node to connect to, which can then run any code here. Connect only to configured nodes.'
        : 'Remote code execution: a request chooses the code that runs on another node. Look it up in an allowlist.',
    severity: 'error',
    related: [{ message: 'The untrusted value enters here.', range: first.source.at.range }],
    suggestions: () => withAllowList(file, named),
  };
}

/** Whether the function looks something up in a list first, which may be what it calls. */
function isCompared(file: FileFacts, call: Call): boolean {
  return comparesIn(functionClauseOf(file, call) ?? file, file);
}

const comparesIn = onceFor((about: FunctionClause | FileFacts, file: FileFacts) => {
  const exprs = exprsIn(file, about);
  return exprs.some((e) => (e.kind === 'binary' && e.operator === 'in') || (e.kind === 'call' && /^(?:member\?|has_key\?)$/.test(e.name)));
});
