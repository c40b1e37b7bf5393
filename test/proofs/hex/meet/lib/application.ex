defmodule Proofs.Application do
  use Application

  def start(_type, _args) do
    children = [
      {Horde.Registry, name: Proofs.Registry, keys: :unique, members: :auto},
      {Task, &start_if_alone/0}
    ]

    Supervisor.start_link(children, strategy: :one_for_one)
  end

  defp start_if_alone do
    if Node.list() == [], do: Enum.each([Proofs.Room, Proofs.Pool], & &1.start())
  end
end
