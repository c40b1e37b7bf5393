defmodule Rooms.MixProject do
  use Mix.Project

  def project do
    [
      app: :rooms,
      version: "0.1.0",
      elixir: "~> 1.15",
      deps: deps(),
      test_ignore_filters: [&String.ends_with?(&1, [".race.exs", ".drill.exs"])]
    ]
  end

  def application do
    [extra_applications: [:logger], mod: {Rooms.Application, []}]
  end

  defp deps do
    [
      {:bandit, "~> 1.5"},
      {:jason, "~> 1.4"},
      {:lazy_html, ">= 0.1.0", only: :test},
      {:phoenix, "~> 1.8"},
      {:phoenix_live_view, "~> 1.1"}
    ]
  end
end
