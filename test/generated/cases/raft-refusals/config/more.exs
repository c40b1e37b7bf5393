names = String.split(System.get_env("NETSPLIT_NODES", ""), ",", trim: true)
config :shop, Shop.Raft, nodes: Enum.map(names, &String.to_atom/1)
if names != [], do: config(:ra, data_dir: ~c"drill-ra")
