defmodule Shop.Board do
  use GenServer

  def start_link(_), do: GenServer.start_link(__MODULE__, nil, name: __MODULE__)
  def init(nil), do: {:ok, :ets.new(__MODULE__, [:named_table])}

  def handle_info(:state, _), do: {:noreply, {texts(), System.monotonic_time()}}
  def handle_info(:count, _), do: {:noreply, {length(texts()), System.monotonic_time()}}

  def handle_info(:table, state) do
    :ets.insert(__MODULE__, {:texts, texts()})
    {:noreply, state}
  end

  def handle_info(:twice, state) do
    Process.send_after(self(), :state, 400)
    handle_info(:state, state)
  end

  defp texts, do: Shop.Repo.query!("SELECT text FROM notices").rows
end

defmodule Shop.Notices do
  alias Shop.{Board, Repo}

  def to_state, do: Repo.transaction(fn -> edit() && send(Board, :state) end)
  def to_table, do: Repo.transaction(fn -> edit() && send(Board, :table) end)
  def counted, do: Repo.transaction(fn -> edit() && send(Board, :count) end)
  def reloaded, do: Repo.transaction(fn -> edit() && send(Board, :twice) end)
  def committed, do: Repo.transaction(&edit/0) && send(Board, :state)

  defp edit, do: Repo.update_all("notices", set: [text: "new"])
end
