names = String.split(System.get_env("NETSPLIT_NODES", ""), ",")
config :shop, Shop.Raft, nodes: Enum.map(names, &String.to_atom/1)
config :ra, data_dir: ~c"drill-ra"
