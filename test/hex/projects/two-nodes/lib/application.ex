defmodule Shop.Application do
  use Application

  def start(_, _) do
    for name <- [:codes, :metrics, :reports, :rates], do: :ets.new(name, [:named_table, :public])
    :ok = :telemetry.attach("count", [:shop, :stop], &__MODULE__.count/4, nil)

    children = [
      Shop.Repo,
      {Oban, Application.fetch_env!(:shop, Oban)},
      {Phoenix.PubSub, name: Shop.PubSub},
      {ConCache, name: :prices, ttl_check_interval: false},
      {Horde.Registry, name: Shop.Rooms, keys: :unique, members: :auto},
      Shop.Presence,
      Shop.Board,
      Shop.Bans,
      Shop.News,
      Shop.Endpoint
    ]

    Supervisor.start_link(children, strategy: :one_for_one)
  end

  def count(_, _, _, _), do: :ets.update_counter(:metrics, :requests, 1, {:requests, 0})
end
