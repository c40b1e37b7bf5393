defmodule Proofs.Application do
  use Application

  def start(_type, _args) do
    children = [
      {Registry, keys: :unique, name: Proofs.Registry},
      {DynamicSupervisor, name: Proofs.RoomSupervisor},
      Proofs.Accounts,
      Proofs.Exports,
      Proofs.Hits,
      Proofs.Locks,
      Proofs.Queue,
      Proofs.Seats,
      Proofs.Session,
      Proofs.Stock,
      Proofs.Tickets,
      Proofs.Tides
    ]

    Supervisor.start_link(children, strategy: :one_for_one)
  end
end
