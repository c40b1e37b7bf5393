defmodule Tickets.Application do
  @moduledoc false
  use Application

  @impl true
  def start(_type, _args) do
    topologies = Application.get_env(:libcluster, :topologies, [])

    children = [
      {Cluster.Supervisor, [topologies, [name: Tickets.ClusterSupervisor]]},
      Tickets.Repo,
      {Cachex, [:concerts]},
      {Oban, Application.fetch_env!(:tickets, Oban)},
      {Oban, Application.fetch_env!(:tickets, Tickets.PosterJobs)},
      {Task.Supervisor, name: Tickets.Tasks},
      Tickets.Vouchers,
      Tickets.Queue,
      Tickets.Neighbours,
      Tickets.Doors,
      {Tickets.Scans, System.fetch_env!("BROKER_URL")},
      TicketsWeb.Endpoint,
      {Phoenix.PubSub, name: Tickets.PubSub}
    ]

    Supervisor.start_link(children, strategy: :one_for_one)
  end
end
