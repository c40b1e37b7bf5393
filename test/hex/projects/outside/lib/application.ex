defmodule Shop.Application do
  use Application

  def start(_, _) do
    :ets.new(:nudged, [:named_table, :public])
    children = [Shop.Repo, {Oban, Application.fetch_env!(:shop, Oban)}, Shop.Teller]
    Supervisor.start_link(children, strategy: :one_for_one)
  end
end
