/** A small application whose mistakes only show when several of its files are read together. */

const mix = `defmodule Shop.MixProject do
  use Mix.Project

  def project, do: [app: :shop, version: "0.1.0", deps: [{:horde, "~> 0.10"}, {:libcluster, "~> 3.5"}]]
end
`;

/** An application module that starts the leader on every node. */
export const application = `defmodule Shop.Application do
  use Application

  def start(_type, _args) do
    Supervisor.start_link([Shop.Leader], strategy: :one_for_one)
  end
end
`;

/** Like `application`, but also starts libcluster. */
export const clusteredApplication = application
  .replace('[Shop.Leader]', '[{Cluster.Supervisor, [topologies(), []]}, Shop.Leader]')
  .replace('end\nend', 'end\n\n  defp topologies, do: Application.fetch_env!(:libcluster, :topologies)\nend');

const leader = `defmodule Shop.Leader do
  use GenServer

  def start_link(_opts) do
    GenServer.start_link(__MODULE__, [], name: Shop.Names.via(:leader))
  end

  def init(state), do: {:ok, state}
end
`;

/** A module that builds cluster-wide process names. */
export const names = `defmodule Shop.Names do
  def via(name), do: {:via, Horde.Registry, {Shop.Registry, name}}
end
`;

const topology = `import Config

config :libcluster,
  topologies: [shop: [strategy: Cluster.Strategy.Gossip, config: [secret: System.fetch_env!("SECRET")]]]
`;

/** RPC wrappers that set a timeout, and return failures as `{:error, reason}`. */
export const rpcWrapperSource = `defmodule Shop.Remote do
  def call(node, module, function, args) do
    case :rpc.call(node, module, function, args, 5_000) do
      {:badrpc, reason} -> {:error, reason}
      value -> {:ok, value}
    end
  end

  def ask(node, module, function, args) do
    {:ok, :erpc.call(node, module, function, args, 5_000)}
  catch
    kind, reason -> {:error, {kind, reason}}
  end
end
`;

/** Like `rpcWrapperSource`, but `call/4` has no timeout. */
export const wrapperWithoutTimeout = rpcWrapperSource.replace('function, args, 5_000) do', 'function, args) do');

/** Calls the wrappers in ways that would be reported for a direct `:rpc` call. */
export const stock = `defmodule Shop.Stock do
  def total(sku) do
    for node <- Node.list(), {:ok, count} <- [Shop.Remote.call(node, Shop.Counts, :of, [sku])], reduce: 0 do
      sum -> sum + count
    end
  end

  def first(node, sku) do
    {:ok, count} = Shop.Remote.ask(node, Shop.Counts, :of, [sku])
    count
  end
end
`;

/** Like `stock`, but calls `:rpc` directly. */
export const stockWithDirectRpc = stock
  .replace('{:ok, count} <- [Shop.Remote.call(node, Shop.Counts, :of, [sku])]', 'count <- [:rpc.call(node, Shop.Counts, :of, [sku])]')
  .replace(
    '{:ok, count} = Shop.Remote.ask(node, Shop.Counts, :of, [sku])',
    '{:ok, count} = :rpc.call(node, Shop.Counts, :of, [sku], 5_000)',
  );

export const files = {
  'mix.exs': mix,
  'config/prod.exs': topology,
  'lib/shop/application.ex': application,
  'lib/shop/leader.ex': leader,
  'lib/shop/names.ex': names,
  'lib/shop/remote.ex': rpcWrapperSource,
  'lib/shop/stock.ex': stock,
};

/** The findings in `files`: a topology that nothing starts, and a singleton that every node starts. */
export const expectedFindings = [
  ['config/prod.exs', 'libcluster-supervisor-wiring'],
  ['lib/shop/leader.ex', 'global-name-already-started'],
] as const;

/** A module that invalidates a cache entry. `inTransaction` calls it before the commit. */
export const cacheClearingSource = 'defmodule Shop.Prices do\n  use Shop.Base\n  def changed(id), do: Cachex.del(:prices, id)\nend\n';

export const inTransaction = `defmodule Shop.Updates do
  def change(item, changeset) do
    Shop.Repo.transaction(fn ->
      Shop.Repo.update!(changeset)
      Shop.Prices.changed(item.id)
    end)
  end
end
`;
