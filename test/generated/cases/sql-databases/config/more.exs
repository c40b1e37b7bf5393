config :shop, Shop.Repo, pool_size: 2, parameters: [application_name: "shop"]
