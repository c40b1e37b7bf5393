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
        {:horde, "~> 0.10"},
        {:syn, "~> 3.3"}
      ],
      aliases: [test: ["ecto.create --quiet", "ecto.migrate --quiet", "test"]]
    ]
  end

  def application, do: [mod: {Shop.Application, []}, extra_applications: [:logger]]
end
