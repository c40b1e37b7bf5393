defmodule Lint.MixProject do
  use Mix.Project

  # The version is exact, because a release of Credo can add checks.
  def project, do: [app: :lint, version: "0.1.0", deps: [{:credo, "1.7.19"}]]
end
