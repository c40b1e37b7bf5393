import Config

# The data directory of `:ra`, which in production must be on a persistent disk. `:ra` needs a
# charlist here.
ra_dir =
  case {config_env(), System.get_env("RELEASE_COMMAND")} do
    {:test, _} -> Path.join(System.tmp_dir!(), "my_app-ra-#{System.os_time()}")
    {:dev, _} -> Path.expand("_build/ra")
    # A migration needs no disk.
    {_, "eval"} -> System.get_env("RA_DATA_DIR")
    _deployed -> System.fetch_env!("RA_DATA_DIR")
  end

if ra_dir do
  if Path.type(ra_dir) != :absolute, do: raise("RA_DATA_DIR must be an absolute path")
  config :ra, data_dir: String.to_charlist(ra_dir)
end

# The members, which need stable names. Other nodes may call them. In tests, and in development
# without a node name: only this node.
if config_env() in [:dev, :test] do
  # For three nodes, export CLUSTER_NODES=a@127.0.0.1,b@127.0.0.1,c@127.0.0.1 in three terminals:
  #   iex --name a@127.0.0.1 -S mix
  #   iex --name b@127.0.0.1 -S mix
  #   iex --name c@127.0.0.1 -S mix
  names = String.split(System.get_env("CLUSTER_NODES", ""), [",", " "], trim: true)
  named? = config_env() == :dev and Node.alive?()
  members = if named?, do: Enum.map(names, &String.to_atom/1), else: [node()]
  config :my_app, MyApp.Thing.Raft, nodes: members
else
  config :my_app, MyApp.Thing.Raft, nodes: [:my_app@a, :my_app@b, :my_app@c]
end

# Only in development may a node without members form a group of one.
config :my_app, MyApp.Thing.Raft, development: config_env() in [:dev, :test]
