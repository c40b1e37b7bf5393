defmodule Prices.MixProject do
  use Mix.Project

  # `:ra` is loaded from ERL_LIBS.
  def project, do: [app: :prices, version: "0.1.0", consolidate_protocols: false]
  def application, do: [extra_applications: [:logger, :ra], mod: {Prices.Application, []}]
end
