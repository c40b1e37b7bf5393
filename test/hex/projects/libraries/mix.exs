defmodule Shop.MixProject do
  use Mix.Project

  def project do
    [
      app: :shop,
      version: "0.1.0",
      deps: [
        {:ecto_sql, "~> 3.13"},
        {:postgrex, "~> 0.21"},
        {:jason, "~> 1.4"},
        {:ash, "~> 3.5"},
        {:ash_phoenix, "~> 2.3"},
        {:ash_postgres, "~> 2.6"},
        {:bandit, "~> 1.5"},
        {:cachex, "~> 4.1"},
        {:con_cache, "~> 1.1"},
        {:delta_crdt, "== 0.6.4"},
        {:dns_cluster, "~> 0.2"},
        {:ecto_sqlite3, "~> 0.21"},
        {:eetcd, "~> 0.6"},
        {:ex_aws_dynamo, "~> 4.2"},
        {:ex_aws_s3, "~> 2.4"},
        {:horde, "~> 0.10"},
        {:khepri, "~> 0.18"},
        {:lazy_html, "~> 0.1"},
        # libcluster_consul asks for 3.3.
        {:libcluster, "~> 3.5", override: true},
        {:libcluster_consul, "~> 1.3"},
        {:libcluster_postgres, "~> 0.2"},
        {:libring, "~> 1.7"},
        {:mox, "~> 1.2"},
        {:oban, "~> 2.20"},
        {:partisan, "~> 5.0"},
        {:phoenix, "~> 1.8"},
        {:phoenix_live_view, "~> 1.1"},
        {:phoenix_pubsub, "~> 2.1"},
        {:plug, "~> 1.16"},
        {:ra, "~> 3.1"},
        {:redix, "~> 1.5"},
        {:req, "~> 0.5"},
        {:swoosh, "~> 1.19"},
        {:syn, "~> 3.3"},
        {:y_ex, "~> 0.10"}
      ],
      aliases: [test: ["ecto.create --quiet", "ecto.migrate --quiet", "test"]]
    ]
  end

  def application, do: [mod: {Shop.Application, []}, extra_applications: [:logger]]
end
