import Config

config :libcluster, topologies: []
config :logger, level: :warning

config :presence, history: System.tmp_dir!()
