defmodule Libcluster.MixProject do
  use Mix.Project

  def project, do: [app: :libcluster, version: "3.5.0"]
end
