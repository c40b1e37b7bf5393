defmodule Proofs.Application do
  use Application

  def start(_type, _args) do
    children = [
      %{id: :groups, start: {:pg, :start_link, [Proofs.Groups]}},
      Proofs.Printer,
      Proofs.Spooler,
      Proofs.Peers,
      Proofs.Scheduler,
      Proofs.Teller
    ]

    # The crashes of one proof must not stop the others.
    Supervisor.start_link(children, strategy: :one_for_one, max_restarts: 1_000)
  end
end
