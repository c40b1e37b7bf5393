defmodule Proofs.Application do
  use Application

  def start(_type, _args) do
    port = String.to_integer(System.fetch_env!("REDIS_PORT"))

    children = [
      {Cluster.Supervisor, [[], [name: Proofs.Cluster]]},
      Proofs.Repo,
      {Redix, name: :redis, host: "127.0.0.1", port: port, sync_connect: true},
      {ConCache, name: :plans, ttl_check_interval: false}
    ]

    Supervisor.start_link(children, strategy: :one_for_one)
  end
end
