# Faulty on purpose: the test applies the edits that are offered.
defmodule Orders do
  @behaviour :ra_machine

  def boot, do: :ra.start()

  def form do
    nodes = Application.fetch_env!(:bank, :ra_nodes)
    :ra.start_cluster(:orders, {:module, Orders, [limit: 10]}, Enum.map(nodes, &{:orders, &1}))
  end

  def place(item) do
    case :ra.process_command({:orders, node()}, {:place, item}) do
      {:ok, reply} -> reply
      {:error, reason} -> {:error, reason}
    end
  end

  def all do
    {:ok, %{orders: orders}} = :ra.local_query({:orders, node()}, & &1)
    orders
  end

  def init(config), do: %{limit: config.limit, orders: []}

  def apply(_meta, {:place, item}, state) do
    order = {make_ref(), item, :rand.uniform(1_000_000), now()}
    count(item)
    send({:audit, :"a@127.0.0.2"}, {:placed, item})
    {%{state | orders: [order | state.orders]}, :ok}
  end

  defp now, do: DateTime.utc_now()

  defp count(item), do: GenServer.cast({:counter, :"a@127.0.0.2"}, item)
end
