defmodule Mix.Netsplit.MixProject do
  use Mix.Project

  def project do
    [
      app: :netsplit,
      version: "0.9.0",
      elixir: "~> 1.14",
      deps: [],
      description:
        "Finds bugs in distributed Elixir that are triggered by network partitions, " <>
          "clock jumps and races between nodes.",
      package: [
        licenses: ["Apache-2.0"],
        links: %{},
        files: ~w(lib priv mix.exs README.md CHANGELOG.md LICENSE)
      ]
    ]
  end

  def application, do: []
end
