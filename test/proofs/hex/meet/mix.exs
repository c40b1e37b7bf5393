defmodule Proofs.MixProject do
  use Mix.Project

  def project, do: [app: :proofs, version: "0.1.0", deps: deps()]
  def application, do: [mod: {Proofs.Application, []}, extra_applications: [:logger]]

  defp deps do
    [
      {:horde, "~> 0.10"},
      {:syn, "~> 3.3"}
    ]
  end
end
