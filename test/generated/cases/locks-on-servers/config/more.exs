config :shop, locks: [Shop.Short, Shop.Long, Shop.Redis, Shop.Etcd]
