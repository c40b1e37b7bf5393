import Config

config :logger, level: :info

config :election,
  nodes: [:"a@127.0.0.1", :"b@127.0.0.1", :"c@127.0.0.1", :"d@127.0.0.1", :"e@127.0.0.1"]
