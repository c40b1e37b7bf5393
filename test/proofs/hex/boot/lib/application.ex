defmodule Proofs.Application do
  use Application

  def start(_type, _args) do
    children = [
      {Cluster.Supervisor, [topologies(), [name: Proofs.Cluster]]},
      {Phoenix.PubSub, name: Proofs.PubSub},
      Proofs.Carts,
      Proofs.Shelf
    ]

    # The crashes of one proof must not stop the others.
    Supervisor.start_link(children, strategy: :one_for_one, max_restarts: 1_000)
  end

  defp topologies do
    hosts = [:"a@127.0.0.1", :"b@127.0.0.1", :"c@127.0.0.1"]
    [proofs: [strategy: Cluster.Strategy.Epmd, config: [hosts: hosts, timeout: 1_000]]]
  end
end
