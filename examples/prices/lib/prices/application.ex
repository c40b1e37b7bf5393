defmodule Prices.Application do
  @moduledoc false

  use Application

  @impl true
  def start(_type, _args) do
    children = [Prices.Replica]
    Supervisor.start_link(children, strategy: :one_for_one, name: Prices.Supervisor)
  end
end
