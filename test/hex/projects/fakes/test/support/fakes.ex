defmodule Shop.FakeBank do
  @behaviour Shop.Bank

  def start_link, do: Agent.start_link(fn -> %{paid: %{}, log: [], keys: %{}} end, name: __MODULE__)
  def pay(id), do: Agent.update(__MODULE__, &put_in(&1.paid[id], %{amount: 5}))

  def payment(id), do: with(:error <- Agent.get(__MODULE__, &Map.fetch(&1.paid, id)), do: {:error, :unknown})
  def charge(id), do: with(:ok <- log({:charge, id}), do: {:ok, "ch_1"})
  def refund(id), do: log({:refund, id})
  def pay_out(amount, key), do: Agent.update(__MODULE__, &%{&1 | keys: Map.put_new(&1.keys, key, amount)})
  def charge_once(id), do: if({:once, id} in Agent.get(__MODULE__, & &1.log), do: {:error, :duplicate}, else: log({:once, id}))

  defp log(entry), do: Agent.update(__MODULE__, &%{&1 | log: [entry | &1.log]})
end

defmodule Shop.FakeLock do
  use Agent

  def start_link(_), do: Agent.start_link(fn -> [] end, name: __MODULE__)
  def acquire(key), do: Agent.get_and_update(__MODULE__, &if(key in &1, do: {{:error, :busy}, &1}, else: {:ok, [key | &1]}))
  def give_up(key), do: Agent.update(__MODULE__, &List.delete(&1, key))
end

defmodule Shop.FlatTax do
  def due(amount), do: {:ok, div(amount, 5)}
end

defmodule Shop.FakePrinter do
  use GenServer

  def start_link(_), do: GenServer.start_link(__MODULE__, [])
  def print(server, id), do: GenServer.call(server, {:print, id})
  def init(jobs), do: {:ok, jobs}
  def handle_call({:print, id}, _, jobs), do: {:reply, :ok, [id | jobs]}
end
