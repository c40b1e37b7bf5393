defmodule Proofs.Application do
  use Application

  def start(_type, _args) do
    children = [
      Proofs.Biller,
      Proofs.Gateways,
      Proofs.Heartbeat,
      Proofs.Lease,
      Proofs.Members,
      Proofs.Routes,
      Proofs.Sessions,
      Proofs.Workers
    ]

    # The crashes of one proof must not stop the others.
    Supervisor.start_link(children, strategy: :one_for_one, max_restarts: 1_000)
  end
end
