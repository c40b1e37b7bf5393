import Config

# Kafka bootstrap brokers, through which the others are discovered. With none, as in tests,
# nothing is consumed.
config :my_app, kafka_hosts: if(config_env() == :test, do: [], else: [{"localhost", 9092}])
