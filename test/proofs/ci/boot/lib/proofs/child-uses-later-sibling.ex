# Fails with: "child-uses-later-sibling" does not become true
defmodule Proofs.Printer do
  use GenServer

  def start_link(_), do: GenServer.start_link(__MODULE__, nil)

  @impl true
  def init(_) do
    GenServer.cast(Proofs.Spooler, {:attach, self()})
    {:ok, nil}
  end
end

defmodule Proofs.Spooler do
  use GenServer

  def start_link(_), do: GenServer.start_link(__MODULE__, nil, name: __MODULE__)
  def printers, do: GenServer.call(__MODULE__, :printers)

  @impl true
  def init(_), do: {:ok, []}

  @impl true
  def handle_cast({:attach, pid}, printers), do: {:noreply, [pid | printers]}

  @impl true
  def handle_call(:printers, _from, printers), do: {:reply, printers, printers}
end
