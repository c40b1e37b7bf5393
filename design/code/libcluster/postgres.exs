import Config

# Finds nodes through Postgres, with `libcluster_postgres` 0.2. It uses LISTEN, so its connection
# must bypass PgBouncer. Give it the `ssl` and `socket_options` of your Repo. The strategy crashes
# while the database is down, and libcluster's plain supervisor then stops the application: start
# it with the snippet `libcluster-keeper`. In development and tests, only a node with a name
# takes part.
if config_env() == :prod or Node.alive?() do
  config :libcluster,
    topologies: [
      my_app: [
        strategy: LibclusterPostgres.Strategy,
        config: [
          hostname: System.get_env("PGHOST", "localhost"),
          port: String.to_integer(System.get_env("PGPORT", "5432")),
          username: System.get_env("PGUSER"),
          password: System.get_env("PGPASSWORD"),
          database: System.get_env("PGDATABASE", "my_app"),
          socket_options: if(System.get_env("ECTO_IPV6") in ~w(true 1), do: [:inet6], else: []),
          channel_name: "cluster"
        ]
      ]
    ]
end
