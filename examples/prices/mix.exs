defmodule Prices.MixProject do
  use Mix.Project

  def project do
    [
      app: :prices,
      version: "0.1.0",
      elixir: "~> 1.14",
      deps: [],
      test_ignore_filters: [&String.ends_with?(&1, [".race.exs", ".drill.exs"])]
    ]
  end

  def application do
    [extra_applications: [:logger], mod: {Prices.Application, []}]
  end
end
