defmodule Shop.MixProject do
  use Mix.Project

  def project do
    [
      app: :shop,
      version: "1.0.0",
      consolidate_protocols: false,
      releases: [shop: [include_erts: false, strip_beams: false]]
    ]
  end

  def application, do: [mod: {Shop, []}, extra_applications: [:logger, :mnesia, :ra]]
end
