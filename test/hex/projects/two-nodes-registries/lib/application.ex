defmodule Shop.Application do
  use Application

  def start(_, _) do
    for name <- [:syn_guests, :horde_guests], do: :ets.new(name, [:named_table, :public])
    :syn.add_node_to_scopes([:rooms])

    children = [
      Shop.Repo,
      {DynamicSupervisor, name: Shop.LocalRooms},
      {Horde.Registry, name: Shop.Names, keys: :unique, members: :auto},
      {Horde.DynamicSupervisor, name: Shop.Rooms, strategy: :one_for_one, members: :auto}
    ]

    Supervisor.start_link(children, strategy: :one_for_one)
  end
end
