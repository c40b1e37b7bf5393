defmodule Guests.Application do
  @moduledoc false
  use Application

  @impl true
  def start(_type, _args) do
    children = [
      {Phoenix.PubSub, name: Guests.PubSub},
      {DynamicSupervisor, name: Guests.Lists},
      Guests.Endpoint
    ]

    Supervisor.start_link(children, strategy: :one_for_one, name: Guests.Supervisor)
  end
end
