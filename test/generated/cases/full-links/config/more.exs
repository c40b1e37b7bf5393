names = String.split(System.get_env("NETSPLIT_NODES", ""), ",")
config :shop, cluster_nodes: Enum.map(names, &String.to_atom/1)
