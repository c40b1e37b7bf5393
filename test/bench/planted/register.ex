defmodule Register do
  @moduledoc "A multi-writer ABD register for each key. A copy is `{version, value}`."
  use GenServer
  import Store

  @unwritten {{0, nil}, nil}
  @flush_ms 3000

  @spec start(Application.start_type(), term()) :: GenServer.on_start()
  def start(_type, _args), do: GenServer.start_link(Register, nil, name: Register)

  @spec put(integer(), integer()) :: :ok | {:error, :timeout}
  def put(key, value) do
    with {:ok, {{count, _}, _}} <- query(key) do
      count = if bug?(:wall_clock), do: System.os_time(:microsecond), else: count + 1
      writer = unless bug?(:version_tie), do: {node(), :rand.uniform(2 ** 56)}
      propagate(key, {{count, writer}, value})
    end
  end

  @spec get(integer()) :: {:ok, integer() | nil} | {:error, :timeout}
  def get(key) do
    with {:ok, copy} <- query(key),
         :ok <- if(bug?(:no_write_back), do: :ok, else: propagate(key, copy)) do
      {:ok, elem(copy, 1)}
    end
  end

  defp query(key) do
    with {:ok, copies} <- quorum({:query, key}), do: {:ok, Enum.reduce(copies, &newer/2)}
  end

  defp propagate(key, copy), do: with({:ok, _} <- quorum({:adopt, key, copy}), do: :ok)

  defp quorum(body) do
    size =
      cond do
        bug?(:half_quorum) -> max(1, majority() - 1)
        bug?(:visible_quorum) -> majority([node() | Node.list()])
        true -> majority()
      end

    request(members(), Register, body, size)
  end

  defp newer(offered, held), do: if(elem(offered, 0) > elem(held, 0), do: offered, else: held)

  @impl true
  def init(nil) do
    {disk, saved} = recover()
    if bug?(:late_flush), do: :timer.send_interval(@flush_ms, :flush)
    # Copying from the peers hides a lost disk for as long as one of them stays up.
    {dumps, _down} = GenServer.multi_call(members() -- [node()], Register, :dump, 500)
    copies = Enum.flat_map(dumps, &elem(&1, 1))
    {:ok, Enum.reduce(copies, {disk, Map.new(saved)}, &adopt/2)}
  end

  @impl true
  def handle_call(:dump, _from, {_disk, table} = state), do: {:reply, Map.to_list(table), state}

  @impl true
  def handle_info({:request, client, {:query, key}}, {_disk, table} = state) do
    reply(client, table[key] || @unwritten)
    {:noreply, state}
  end

  def handle_info({:request, client, {:adopt, key, copy}}, state) do
    state = adopt({key, copy}, state)
    reply(client, :ok)
    {:noreply, state}
  end

  def handle_info(:flush, {disk, table} = state) do
    Enum.each(table, &persist(disk, &1))
    {:noreply, state}
  end

  defp adopt({key, offered}, {disk, table}) do
    copy = newer(offered, table[key] || @unwritten)
    in_memory? = bug?(:no_disk) or bug?(:late_flush)
    if copy != table[key] and not in_memory?, do: persist(disk, {key, copy})
    {disk, Map.put(table, key, copy)}
  end
end
