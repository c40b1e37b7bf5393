defmodule Proofs.Application do
  use Application

  def start(_type, _args) do
    children = [
      Proofs.Captain,
      Proofs.Chair,
      Proofs.Follower,
      Proofs.Named,
      Proofs.Sweeper,
      Proofs.Watchdog,
      Proofs.Primary,
      Proofs.Promoter,
      {Proofs.Standby, :"a@127.0.0.1"},
      Proofs.Stock,
      Proofs.Mirror
    ]

    # The crashes of one proof must not stop the others.
    Supervisor.start_link(children, strategy: :one_for_one, max_restarts: 1_000)
  end
end
