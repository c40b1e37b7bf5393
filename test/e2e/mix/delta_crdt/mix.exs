defmodule DeltaCrdt.MixProject do
  use Mix.Project

  def project, do: [app: :delta_crdt, version: "0.6.4"]
end
