import Config

config :libcluster, topologies: []

config :mnesia, dir: ~c"mnesia-dev"
