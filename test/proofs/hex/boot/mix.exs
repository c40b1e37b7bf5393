defmodule Proofs.MixProject do
  use Mix.Project

  def project, do: [app: :proofs, version: "0.1.0", deps: deps()]
  def application, do: [mod: {Proofs.Application, []}, extra_applications: [:logger]]

  defp deps do
    [
      {:delta_crdt, "~> 0.6"},
      {:libcluster, "~> 3.5"},
      {:libring, "~> 1.7"},
      {:phoenix_pubsub, "~> 2.1"}
    ]
  end
end
