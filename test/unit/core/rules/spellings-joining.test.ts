/** Common code that keeps nodes from joining a cluster, each paired with its correction as `«bug¦correct»`. */
import { type Files, mixFile, moduleFile, testVariations } from '../../../support/variations';

const libcluster = mixFile('{:libcluster, "~> 3.5"}');
const discovery = '{Cluster.Supervisor, [Application.fetch_env!(:libcluster, :topologies)]}';
const configured = 'Application.fetch_env!(:depot, :nodes)';
const nodes = `«Node.list()¦${configured}»`;

const application = (children: string, { before = '', rest = '' } = {}): Files =>
  moduleFile(
    'Depot.Application',
    `use Application\n\ndef start(_, _) do\n  ${before}\n  children = ${children}\n  Supervisor.start_link(children, strategy: :one_for_one)\nend\n\n${rest}`,
  );
const supervisor = (name: string, children: string): Files =>
  moduleFile(name, `use Supervisor\n\ndef init(_) do\n  Supervisor.init(${children}, strategy: :one_for_one)\nend`);
const server = (name: string, code: string): Files => moduleFile(name, `use GenServer\n${code}`);

testVariations('node-list-before-discovery', libcluster, {
  'a variable, with DNSCluster': application('[{DNSCluster, query: "depot.internal"}, {Depot.Ring, peers}]', {
    before: `peers = «:erlang.nodes()¦${configured}»`,
  }),
  Pow: application(`[${discovery}, {Pow.Store.Backend.MnesiaCache, extra_db_nodes: «Node.list()¦{Node, :list, []}»}]`),
  'Pow, listed before discovery': application(
    `[«¦${discovery}, »{Pow.Store.Backend.MnesiaCache, extra_db_nodes: {Node, :list, []}}«, ${discovery}¦»]`,
  ),
  Mnesiac: application(`[${discovery}, {Mnesiac.Supervisor, [${nodes}, [name: Depot.Mnesia]]}]`),
  'Horde members, piped': application(`[${discovery}, {Horde.Registry, name: Depot.Names, keys: :unique, members: members()}]`, {
    rest: `defp members, do: [node() | ${nodes}] |> Enum.map(&{Depot.Names, &1})`,
  }),
  'a variable': application(`[${discovery}, {Depot.Ring, peers}]`, {
    before: `peers = «:erlang.nodes()¦${configured}»`,
  }),
  'a map as specification': application(`[${discovery}, %{id: :ring, start: {Depot.Ring, :start_link, [${nodes}]}}]`),
  'a child for each node': application(`[${discovery}] ++ for(peer <- ${nodes}, do: Supervisor.child_spec({Depot.Link, peer}, id: peer))`),
  'a helper that is given the list': application(`[${discovery}, ring(${nodes})]`, { rest: 'defp ring(peers), do: {Depot.Ring, peers}' }),
  'a helper in another module': {
    ...application(`[${discovery}, {Depot.Ring, Peers.all()}]`, { before: 'alias Depot.Peers' }),
    ...moduleFile('Depot.Peers', `def all, do: Enum.sort([node() | others()])\ndefp others, do: ${nodes}`),
  },
  'a condition': application(`[${discovery}] ++ if(${nodes} == [], do: [Depot.Seeder], else: [])`),
  'discovery in a supervisor of its own': {
    ...application(`[Depot.Discovery, {Depot.Ring, ${nodes}}]`),
    ...supervisor('Depot.Discovery', `[${discovery}]`),
  },
  'discovery from a helper module': {
    ...application(`Depot.Discovery.children() ++ [{Depot.Ring, ${nodes}}]`),
    ...moduleFile('Depot.Discovery', `def children, do: [${discovery}]`),
  },
  'a supervisor that is listed before discovery': {
    ...application(`[«Depot.Stores, ${discovery}¦${discovery}, Depot.Stores»]`),
    ...supervisor('Depot.Stores', '[{Depot.Ring, Node.list()}]'),
  },
  configuration: { 'config/runtime.exs': 'import Config\nconfig :depot, peers: «Node.list()¦fn -> Node.list() end»\n' },
  'a closure': application(`[${discovery}, {Depot.Ring, peers: «Node.list()¦fn -> Node.list() end»}]`),
  'a fallback': application(`[${discovery}, {Depot.Ring, «Node.list()¦Application.get_env(:depot, :nodes, Node.list())»}]`),
  'added to configured nodes': application(`[${discovery}, {Depot.Ring, «[node()]¦${configured}» ++ Node.list()}]`),
  'connected by hand first': application(`[${discovery}, {Depot.Ring, Node.list()}]`, {
    before: '«¦join()»',
    rest: `def join, do: Enum.each(${configured}, &Node.connect/1)`,
  }),
  'a helper that connects before it lists': application(`[${discovery}, {Depot.Ring, peers()}]`, {
    rest: `defp peers do\n  «¦Enum.each(${configured}, &Node.connect/1)»\n  Node.list()\nend`,
  }),
  'another module that connects before it lists': {
    ...application(`[${discovery}, {Depot.Ring, Depot.Peers.all()}]`),
    ...moduleFile('Depot.Peers', 'def all do\n  «¦:net_adm.world()»\n  Node.list()\nend'),
  },
  'connected by the kernel': {
    ...application(`[${discovery}, {Depot.Ring, Node.list()}]`),
    'config/prod.exs': 'import Config\nconfig :kernel, «net_ticktime: 30¦sync_nodes_optional: [:"a@b"]»\n',
  },
  'a child that follows node events': {
    ...application(`[${discovery}, {Depot.Ring, Node.list()}]`),
    ...server('Depot.Ring', 'def init(peers), do: {«:ok¦:net_kernel.monitor_nodes(true)», peers}'),
  },
  'members that a listener updates': {
    ...application(`[${discovery}, {Horde.Registry, name: Depot.Names, keys: :unique, members: Node.list()}]`),
    ...server(
      'Depot.Listener',
      'def init(_), do: {:net_kernel.monitor_nodes(true), nil}\ndef handle_info(_, _), do: «Depot.Metrics.count¦Horde.Cluster.set_members»(:names, [])',
    ),
  },
  'discovery in another application': application('[{Depot.Ring, Node.list()}]'),
});

const warehouse = (code: string): Files => moduleFile('Depot.Warehouse', code);
const reach = 'def reach(target, cookie) do\n  Node.set_cookie(cookie)\n  Node.connect(target)\nend';
const replicas = 'apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: depot\nspec:\n  replicas: 3\n';

testVariations(
  'cookie-replaced-for-all-nodes',
  libcluster,
  {
    'before a remote call': warehouse(
      '@node :"stock@host"\ndef count(cookie) do\n  Node.set_cookie(«¦@node, »cookie)\n  :erpc.call(@node, Stock, :count, [], 5_000)\nend',
    ),
    'for node()': warehouse('def reach(target, cookie) do\n  :erlang.set_cookie(«node()¦target», cookie)\n  :net_adm.ping(target)\nend'),
    'for Node.self/0, in a with': warehouse(
      'def reach(c) do\n  with true <- Node.set_cookie(«Node.self()¦c.node», c.cookie), do: Node.connect(c.node)\nend',
    ),
    piped: warehouse(
      'def reach(target) do\n  "STOCK_COOKIE" |> System.fetch_env!() |> String.to_atom() |> «Node.set_cookie()¦then(&Node.set_cookie(target, &1))»\n  Node.ping(target)\nend',
    ),
    'a node that is named later': warehouse(
      'def reach(name, cookie) do\n  Node.set_cookie(«¦:"#{name}", »cookie)\n  target = String.to_atom(name)\n  Node.connect(target)\nend',
    ),
    'a helper that connects': warehouse(
      'def reach(target, cookie) do\n  Node.set_cookie(«¦target, »cookie)\n  dial(target)\nend\ndefp dial(to), do: Node.connect(to)',
    ),
    'a helper in another module that sets it': {
      ...warehouse('def reach(remote) do\n  Depot.Auth.use_cookie(remote)\n  Node.connect(remote.node)\nend'),
      ...moduleFile('Depot.Auth', 'def use_cookie(remote), do: Node.set_cookie(«¦remote.node, »remote.cookie)'),
    },
    'each node with its cookie': warehouse(
      'def reach(all) do\n  for {target, cookie} <- all do\n    Node.set_cookie(«¦target, »cookie)\n    Node.connect(target)\n  end\nend',
    ),
    'a process that starts after discovery': {
      ...application(`[«${discovery}, Depot.Warehouse¦Depot.Warehouse, ${discovery}»]`),
      ...server(
        'Depot.Warehouse',
        'def init(c), do: {Node.set_cookie(c.cookie) && :ok, c}\ndef handle_info(:dial, c), do: {Node.connect(c.node) && :noreply, c}',
      ),
    },
    'only called at boot': {
      ...warehouse(reach),
      ...application(`[${discovery}]`, {
        before: 'Depot.Warehouse.reach(:a, :b)',
        rest: '«def again, do: Depot.Warehouse.reach(:a, :b)¦»',
      }),
    },
    'a task among the children': {
      ...warehouse(reach),
      ...application(`[${discovery}«, {Task, fn -> Depot.Warehouse.reach(:a, :b) end}¦»]`, { before: '«¦Depot.Warehouse.reach(:a, :b)»' }),
    },
    'the cookie of the release': warehouse(
      'def reach(target) do\n  Node.set_cookie(String.to_atom(System.fetch_env!("«STOCK¦RELEASE»_COOKIE")))\n  Node.connect(target)\nend',
    ),
    'a node that is only now started': warehouse(reach.replace('do\n', 'do\n  «¦Node.start(:"tool@127.0.0.1")»\n')),
    'one cookie for all peers': warehouse(
      reach.replace('Node.connect(target)', '«Node.connect(target)¦Enum.each(target, &Node.connect/1)»'),
    ),
    'a tool without peers': { ...mixFile('«{:libcluster, "~> 3.5"}¦»'), ...warehouse(reach) },
    'dns_cluster, if it is used': { ...mixFile('{:dns_cluster, "~> 0.2"}'), ...warehouse(reach), 'k8s/depot.yaml': `«${replicas}¦»` },
    'a rotation on every node': warehouse('def rotate(cookie), do: Node.set_cookie(cookie)'),
  },
  { edits: true },
);
