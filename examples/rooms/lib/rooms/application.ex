defmodule Rooms.Application do
  @moduledoc false
  use Application

  @impl true
  def start(_type, _args) do
    children = [
      {Phoenix.PubSub, name: Rooms.PubSub},
      {Registry, keys: :unique, name: Rooms.Registry},
      {DynamicSupervisor, name: Rooms.RoomSupervisor},
      Rooms.Endpoint
    ]

    Supervisor.start_link(children, strategy: :one_for_one, name: Rooms.Supervisor)
  end
end
