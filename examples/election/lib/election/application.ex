defmodule Election.Application do
  @moduledoc false

  use Application

  @impl true
  def start(_type, _args) do
    children = [Election.Cluster, Election.Leader]
    Supervisor.start_link(children, strategy: :one_for_one, name: Election.Supervisor)
  end
end
