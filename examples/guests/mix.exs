defmodule Guests.MixProject do
  use Mix.Project

  def project do
    [
      app: :guests,
      version: "0.1.0",
      elixir: "~> 1.15",
      deps: deps()
    ]
  end

  def application do
    [extra_applications: [:logger], mod: {Guests.Application, []}]
  end

  defp deps do
    [
      {:bandit, "~> 1.5"},
      {:jason, "~> 1.4"},
      {:phoenix, "~> 1.8"},
      {:phoenix_live_view, "~> 1.1"}
    ]
  end
end
