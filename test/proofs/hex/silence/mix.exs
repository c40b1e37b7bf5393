defmodule Proofs.MixProject do
  use Mix.Project

  def project, do: [app: :proofs, version: "0.1.0", consolidate_protocols: false]
  def application, do: [mod: {Proofs.Application, []}, extra_applications: [:logger]]
end
