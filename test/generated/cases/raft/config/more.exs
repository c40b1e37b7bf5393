for raft <- [Shop.Stock.Raft, Shop.Keys.Raft, Shop.Copies.Raft], System.get_env("NETSPLIT_NODES") do
  config :shop, raft, nodes: [:"a@127.0.0.1", :"b@127.0.0.1", :"c@127.0.0.1"]
end
