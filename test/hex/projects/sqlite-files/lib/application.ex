defmodule Shop.Application do
  use Application

  def start(_type, _arguments),
    do: Supervisor.start_link(Application.fetch_env!(:shop, :ecto_repos), strategy: :one_for_one)
end
