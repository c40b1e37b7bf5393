/** A fixture for the design tests: an umbrella project whose application uses Postgres and has its own leader election. */

const mix = (module: string, project: string) =>
  `defmodule ${module}.MixProject do\n  use Mix.Project\n\n  def project, do: [${project}]\nend\n`;

export const electionIn = (module: string) => `defmodule ${module} do
  def elect_leader do
    if leader_dead?() do
      become_leader()
    end
  end

  def won?(votes, members), do: length(votes) >= div(length(members), 2)

  defp leader_dead?, do: :global.whereis_name(:leader) == :undefined
  defp become_leader, do: Shop.Office.take()
end
`;

export const electionFile = 'apps/shop/lib/leader.ex';

export const umbrella = {
  'mix.exs': mix('All', 'apps_path: "apps"'),
  'apps/shop/mix.exs': mix('Shop', 'app: :shop, deps: [{:ecto_sql, "~> 3.10"}, {:postgrex, "~> 0.17"}]'),
  [electionFile]: electionIn('Shop.Leader'),
};
