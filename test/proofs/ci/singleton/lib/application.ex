defmodule Proofs.Application do
  use Application

  def start(_type, _args), do: Supervisor.start_link([Proofs.Leader], strategy: :one_for_one)
end
