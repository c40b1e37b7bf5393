defmodule Club do
  def start(_, _) do
    for name <- [:members, :visits, :logins, :online, :labels], do: :ets.new(name, [:named_table, :public])

    Supervisor.start_link(
      [
        {DynamicSupervisor, name: Club.Tables},
        {DynamicSupervisor, name: Club.Boards},
        {DynamicSupervisor, name: Club.Signs},
        {Registry, keys: :unique, name: Club.Registry},
        {Registry, keys: :unique, name: Club.SignNames},
        Club.Door
      ],
      strategy: :one_for_one
    )
  end

  def open(id) do
    {:ok, _} = DynamicSupervisor.start_child(Club.Tables, {Club.Table, {:global, {:table, id}}})
    :ok
  end

  def join(id, name) do
    :ets.insert(:members, {name, String.upcase(name)})
    GenServer.call({:global, {:table, id}}, {:join, name})
  end

  def names(id), do: GenServer.call({:global, {:table, id}}, :names)
  def backlog(id), do: Process.info(:global.whereis_name({:table, id}), :message_queue_len)
  def watch(id), do: GenServer.cast({:global, {:table, id}}, {:watch, self()})
  def greet(id), do: GenServer.cast({:global, {:table, id}}, {:greet, self()})
  def open?(id), do: Process.sleep(50) && :global.whereis_name({:table, id}) != :undefined
  def visit(id, name), do: :ets.insert(:visits, {name}) && names(id)

  def put_up, do: DynamicSupervisor.start_child(Club.Boards, {Agent, fn -> [] end})
  def boards, do: DynamicSupervisor.count_children(Club.Boards).active

  def log_in(name), do: :ets.insert(:logins, {name})

  def served?(id, name),
    do: {Process.alive?(:global.whereis_name({:table, id})), :ets.member(:logins, name)}

  def enter(name), do: GenServer.call(Club.Door, {:pass, name}) && :ets.insert(:online, {name})
  def online, do: GenServer.call(Club.Door, :check) && :ets.tab2list(:online)

  # The table outlives the test that creates it, and a restart of the application.
  def tip(amount), do: :ets.insert(tips(), {:tip, amount})
  def tipped, do: :ets.lookup(tips(), :tip)

  defp tips do
    if :ets.whereis(:tips) == :undefined do
      keeper = spawn(fn -> Process.sleep(:infinity) end)
      :ets.give_away(:ets.new(:tips, [:named_table, :public]), keeper, nil)
    end

    :tips
  end

  def hang_sign(id, label) do
    name = {:via, MyApp.ClusterRegistry, {Club.SignNames, id}}
    {:ok, _} = MyApp.ClusterRegistry.start_child(Club.Signs, {Club.Table, name})
    :ets.insert(:labels, {id, label})
  end

  def signs do
    children = MyApp.ClusterRegistry.which_children(Club.Signs)
    {length(children), MyApp.ClusterRegistry.count(Club.SignNames), :ets.tab2list(:labels)}
  end

  # The lab sees neither a node's OS environment nor a plain message.
  def set_theme(theme), do: :os.putenv(~c"THEME_#{node()}", theme)
  def theme, do: :os.getenv(~c"THEME_#{node()}")
  def listen, do: Process.register(self(), :listener)
  def ring, do: send({:listener, node()}, :ring)

  defp room(id), do: {:via, MyApp.ClusterRegistry, {Club.Registry, id}}
  def book(id), do: MyApp.ClusterRegistry.start_child(Club.Tables, {Club.Table, room(id)})
  def guests(id), do: GenServer.call(room(id), :names)
  def booked?(id), do: Process.alive?(GenServer.whereis(room(id)))
end

# It crashes if it is called from another node, so the lab cannot share it.
defmodule Club.Door do
  use GenServer
  def start_link(_), do: GenServer.start_link(__MODULE__, [], name: __MODULE__)
  def init(names), do: {:ok, names}
  def handle_call({:pass, name}, _, names), do: {:reply, :ok, [name | names]}
  def handle_call(:check, {pid, _}, names), do: {:reply, Process.info(pid, :status) != nil, names}
end

defmodule Club.Table do
  use GenServer, restart: :temporary
  def start_link(name), do: GenServer.start_link(__MODULE__, [], name: name)
  def init(names), do: {:ok, names}
  def handle_call(:names, _, names), do: {:reply, names, names}
  def handle_call({:join, name}, _, names), do: {:reply, :ok, names ++ :ets.lookup(:members, name)}
  def handle_cast({:greet, pid}, names), do: Process.info(pid, :status) && {:noreply, names}
  def handle_cast({:watch, pid}, names), do: Process.alive?(pid) && {:noreply, names}
end
