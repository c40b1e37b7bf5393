import Config

config :prices, nodes: [:"a@127.0.0.1", :"b@127.0.0.1", :"c@127.0.0.1"]
