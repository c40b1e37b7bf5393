import Config

# Khepri's data directory, which in production must be on a persistent disk.
khepri_dir =
  case {config_env(), System.get_env("RELEASE_COMMAND")} do
    {:test, _} -> Path.join(System.tmp_dir!(), "my_app-khepri-#{System.os_time()}")
    {:dev, _} -> Path.expand("_build/khepri-#{node()}")
    # A migration needs no disk.
    {_, "eval"} -> System.get_env("KHEPRI_DATA_DIR")
    _deployed -> System.fetch_env!("KHEPRI_DATA_DIR")
  end

if khepri_dir do
  if Path.type(khepri_dir) != :absolute, do: raise("KHEPRI_DATA_DIR must be an absolute path")
  config :my_app, khepri_dir: khepri_dir
end

# Whether a store of one member accepts writes. Set it in production only if there is one node.
# For three nodes, export CLUSTER_NODES=a@127.0.0.1,b@127.0.0.1,c@127.0.0.1 in three terminals:
#   iex --name a@127.0.0.1 -S mix
#   iex --name b@127.0.0.1 -S mix
#   iex --name c@127.0.0.1 -S mix
names = String.split(System.get_env("CLUSTER_NODES", ""), [",", " "], trim: true)
several? = config_env() == :dev and Node.alive?() and length(names) > 1
config :my_app, khepri_alone: config_env() in [:dev, :test] and not several?
