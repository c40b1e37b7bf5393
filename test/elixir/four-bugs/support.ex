# Modules that test/fixtures/four-bugs calls. They are outside the project that Netsplit lints.
defmodule Depot.Office do
  def take, do: :persistent_term.put(__MODULE__, true)
  def held?, do: :persistent_term.get(__MODULE__, false)
  def holders, do: Enum.filter([node() | Node.list()], &:erpc.call(&1, __MODULE__, :held?, []))
end

defmodule Depot.Storage do
  @moduledoc "One store for the cluster. It holds back its first answers until `readers` have asked, so that they all read the same value."
  use GenServer

  @name {:global, __MODULE__}

  def start_link({values, readers}),
    do: GenServer.start_link(__MODULE__, {values, readers, []}, name: @name)

  def get(key), do: GenServer.call(@name, {:get, key}, :infinity)
  def put(key, value), do: GenServer.call(@name, {:put, key, value}, :infinity)
  def compare_and_set(key, old, new), do: GenServer.call(@name, {:swap, key, old, new}, :infinity)

  @impl true
  def init(state), do: {:ok, state}

  @impl true
  def handle_call({:get, key}, from, {values, readers, waiting}) when readers > 1,
    do: {:noreply, {values, readers - 1, [{from, key} | waiting]}}

  def handle_call({:get, key}, _from, {values, readers, waiting}) do
    for {from, asked} <- waiting, do: GenServer.reply(from, values[asked])
    {:reply, values[key], {values, readers, []}}
  end

  def handle_call({:put, key, value}, _from, {values, readers, waiting}),
    do: {:reply, :ok, {Map.put(values, key, value), readers, waiting}}

  def handle_call({:swap, key, old, new}, from, {values, _readers, _waiting} = state) do
    if values[key] == old,
      do: handle_call({:put, key, new}, from, state),
      else: {:reply, {:error, :conflict}, state}
  end
end
