defmodule Proofs.Application do
  use Application

  def start(_type, _args) do
    {:ok, _system} = :ra_system.start_default()
    Supervisor.start_link([], strategy: :one_for_one)
  end
end
