defmodule Proofs.MixProject do
  use Mix.Project

  def project, do: [app: :proofs, version: "0.1.0", deps: deps()]
  def application, do: [mod: {Proofs.Application, []}, extra_applications: [:logger]]

  defp deps do
    [
      {:con_cache, "~> 1.1"},
      {:ecto_sql, "~> 3.13"},
      {:libcluster, "~> 3.5"},
      {:postgrex, "~> 0.21"},
      {:redix, "~> 1.5"}
    ]
  end
end
