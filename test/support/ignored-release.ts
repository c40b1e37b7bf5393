/** A release that finds its peers by DNS, and whose `rel` folder git ignores. Without a template, it has short names. */
export const releaseWithIgnoredTemplates = {
  '.gitignore': '/rel\n',
  'mix.exs': `defmodule Kiln.MixProject do
  use Mix.Project
  def project, do: [app: :kiln, deps: [{:dns_cluster, "~> 0.2"}]]
  def application, do: [mod: {Kiln, []}]
end
`,
  'lib/kiln.ex': `defmodule Kiln do
  use Application
  def start(_, _), do: Supervisor.start_link([{DNSCluster, query: "kiln.internal"}], strategy: :one_for_one)
end
`,
  Dockerfile: 'FROM elixir:1.19\nCOPY . .\nRUN mix release\nCMD ["_build/prod/rel/kiln/bin/kiln", "start"]\n',
};

export const longNames = 'export RELEASE_DISTRIBUTION=name\nexport RELEASE_NODE="kiln@$(hostname -i)"\n';
