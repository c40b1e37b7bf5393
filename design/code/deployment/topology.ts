/** The libcluster settings that the wizard writes: one strategy for production, and `CLUSTER_NODES` in development. */
import dnsPoll from '../libcluster/dns_poll.exs';
import { fillPlaceholders } from '../names';
import { withLineBreaks } from '../syntax';

/** Elixir for a list of nodes: the statements that prepare it, and its expression. */
export interface NodeList {
  readonly setup: readonly string[];
  readonly expression: string;
}

export interface Strategy {
  readonly comment: string;
  readonly module: string;
  readonly setup?: readonly string[];
  readonly options: string;
}

export const nodesFromEnvironment: NodeList = {
  setup: ['names = String.split(System.get_env("CLUSTER_NODES", ""), [",", " "], trim: true)'],
  expression: 'Enum.map(names, &String.to_atom/1)',
};

/** With no members, each node could form a group of its own. */
export const requiredNodes = (count: number): NodeList => ({
  ...nodesFromEnvironment,
  setup: [
    ...nodesFromEnvironment.setup,
    'starts? = System.get_env("RELEASE_COMMAND") != "eval"',
    `if names == [] and starts?, do: raise("CLUSTER_NODES must list the ${count} members")`,
  ],
});

export const requiredCountIn = (code: string): number => Number(/CLUSTER_NODES must list the (\d{1,3}) members/.exec(code)?.[1] ?? 0);

export const serviceOption = (name: string): string => `service: System.get_env("CLUSTER_SERVICE", "${name}")`;

export function literalNodes(names: readonly string[]): NodeList {
  return { setup: [], expression: `[${names.map((name) => (/^[a-z]\w*@\w+$/.test(name) ? `:${name}` : `:"${name}"`)).join(', ')}]` };
}

/** Without `listed`, the nodes come from `CLUSTER_NODES`. */
export function listStrategy(listed?: readonly string[]): Strategy {
  const { setup, expression } = listed ? literalNodes(listed) : nodesFromEnvironment;
  return {
    comment: 'Connects the listed nodes. Without the timeout, they would not reconnect after a partition.',
    module: 'Epmd',
    setup,
    options: `hosts: ${expression}, timeout: 5_000`,
  };
}

/** Without a `basename`, each node dials its own. `isService` selects the strategy that looks a name up in the pod's own namespace. */
export function addressStrategy(query: string, basename: string | undefined, isService = false): Strategy {
  const name = basename ? `"${basename}"` : 'hd(String.split(to_string(node()), "@"))';
  return {
    comment: 'Finds the nodes in DNS. Each must be named after its IP address.',
    module: isService ? 'Kubernetes.DNS' : 'DNSPoll',
    options: isService ? `${serviceOption(query)}, application_name: ${name}` : `query: "${query}", node_basename: ${name}`,
  };
}

/** libcluster has no option to keep connections. It calls this function with the node, and expects `true`. */
const keepConnections = `
        # A no-op, so that a failed lookup disconnects no node. libcluster still logs
        # "disconnected from". The cost: a node that discovery no longer lists stays connected
        # until it stops, or for up to 75 s (by default) after its host vanishes.
        disconnect: {:erlang, :is_atom, []},`;

function topology(app: string, { module, setup = [], options }: Strategy): string {
  return `${setup.map((line) => `  ${line}\n\n`).join('')}  config :libcluster,
    topologies: [
      ${app}: [
        strategy: Cluster.Strategy.${module},${module === 'Epmd' ? '' : keepConnections}
        config: [${options}]
      ]
    ]`;
}

/** A block for config/runtime.exs. A strategy that needs a platform's variable applies only where that is set. */
export function productionSettings(app: string, strategy: Strategy | undefined): string {
  // For an unknown platform, discovery is by the DNS name in `CLUSTER_DNS`.
  if (!strategy) return fillPlaceholders(dnsPoll, app, '', '').replace('import Config', '').trim();
  const variable = /fetch_env!\(("\w+")\)/.exec(strategy.options)?.[1];
  const guard = variable ? ` and System.get_env(${variable})` : '';
  return `# ${strategy.comment}\nif config_env() not in [:dev, :test]${guard} do\n${topology(app, strategy)}\nend`;
}

export function developmentSettings(app: string): string {
  return `if config_env() == :dev and Node.alive?() do
  # For three nodes, export CLUSTER_NODES=a@127.0.0.1,b@127.0.0.1,c@127.0.0.1 in three terminals:
  #   iex --name a@127.0.0.1 -S mix
  #   iex --name b@127.0.0.1 -S mix
  #   iex --name c@127.0.0.1 -S mix
${topology(app, listStrategy())}
end`;
}

/** A block of settings, followed by the forms in which earlier releases wrote it. */
export function releasedFormsOf(block: string): readonly string[] {
  const disconnecting = block
    .replace(keepConnections, '')
    .replace(/ and System\.get_env\(("\w+")\)(.*namespace: System\.)fetch_env!\(\1/s, '$2get_env($1, ""');
  const oldest = block
    .replace(keepConnections, '')
    .replace(/ and System\.get_env\("\w+"\)/, '')
    .replace(/System\.get_env\("CLUSTER_SERVICE", ("[^"]*")\)/, '$1');
  return [block, disconnecting, oldest].map((form) => withLineBreaks(form));
}

/** The name of the first topology. In an umbrella, the wizard may have written it for another application. */
export const topologyNameIn = (text: string): string | undefined => /\btopologies: \[\s*(\w+): \[/.exec(text)?.[1];
