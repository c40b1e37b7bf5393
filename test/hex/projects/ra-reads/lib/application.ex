defmodule Prices.Application do
  use Application

  def start(_type, _args) do
    {:ok, _system} = :ra_system.start_default()
    _ok_or_no_member = :ra.restart_server(:default, {:prices, node()})
    Supervisor.start_link([], strategy: :one_for_one)
  end
end
