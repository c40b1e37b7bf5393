defmodule Kiosk.Application do
  use Application

  @impl true
  def start(_type, _args) do
    topologies = Application.get_env(:libcluster, :topologies, [])

    children = [
      {Cluster.Supervisor, [topologies, [name: Kiosk.Cluster]]},
      {Phoenix.PubSub, name: Kiosk.PubSub, adapter: Phoenix.PubSub.Redis, node_name: "kiosk"},
      {Registry, keys: :unique, name: Kiosk.Baskets},
      {DynamicSupervisor, name: Kiosk.BasketSupervisor},
      {Bandit, plug: Kiosk.Status, thousand_island_options: [shutdown_timeout: 30_000]}
    ]

    Supervisor.start_link(children, strategy: :one_for_one, name: Kiosk.Supervisor)
  end
end
