import Config

# Mnesia's data directory, which in production must be on a persistent disk. Mnesia needs a
# charlist here.
mnesia_dir =
  case {config_env(), System.get_env("RELEASE_COMMAND")} do
    {:test, _} -> Path.join(System.tmp_dir!(), "my_app-mnesia-#{System.os_time()}")
    {:dev, _} -> Path.expand("_build/mnesia-#{node()}")
    # A migration needs no disk.
    {_, "eval"} -> System.get_env("MNESIA_DIR")
    _deployed -> System.fetch_env!("MNESIA_DIR")
  end

if mnesia_dir do
  if Path.type(mnesia_dir) != :absolute, do: raise("MNESIA_DIR must be an absolute path")
  config :mnesia, dir: String.to_charlist(mnesia_dir)
end

# Three or five nodes with stable names. In development and tests: only this node, by default.
if config_env() in [:dev, :test] do
  # For three nodes, export CLUSTER_NODES=a@127.0.0.1,b@127.0.0.1,c@127.0.0.1 in three terminals:
  #   iex --name a@127.0.0.1 -S mix
  #   iex --name b@127.0.0.1 -S mix
  #   iex --name c@127.0.0.1 -S mix
  names = String.split(System.get_env("CLUSTER_NODES", ""), [",", " "], trim: true)
  named? = config_env() == :dev and Node.alive?() and names != []
  members = if named?, do: Enum.map(names, &String.to_atom/1), else: [node()]
  config :my_app, mnesia_nodes: members
else
  config :my_app, mnesia_nodes: [:my_app@a, :my_app@b, :my_app@c]
end
