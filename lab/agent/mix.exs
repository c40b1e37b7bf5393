defmodule Netsplit.MixProject do
  use Mix.Project

  # The product compiles lib/ with elixirc. This project is for its tests and static checks.
  def project, do: [app: :netsplit, version: "0.0.0", elixir: "~> 1.14", deps: []]

  def application,
    do: [extra_applications: [:logger, :mix, :ex_unit, :compiler, :crypto, :public_key]]
end
