defmodule Proofs.MixProject do
  use Mix.Project

  def project, do: [app: :proofs, version: "0.1.0", deps: deps()]
  def application, do: [mod: {Proofs.Application, []}, extra_applications: [:logger, :mnesia]]

  defp deps do
    [
      {:delta_crdt, "~> 0.6"},
      {:ecto_sql, "~> 3.13"},
      {:horde, "~> 0.10"},
      {:jason, "~> 1.4"},
      {:libcluster, "~> 3.5"},
      {:libring, "~> 1.7"},
      {:oban, "~> 2.20"},
      {:phoenix_pubsub, "~> 2.1"},
      {:postgrex, "~> 0.21"}
    ]
  end
end
