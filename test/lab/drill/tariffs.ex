# Together, these modules take longer to load than a call may take, as any code does on a busy machine.
for zone <- 1..8 do
  defmodule Module.concat(Tariffs, "Zone#{zone}") do
    @compile {:autoload, false}
    @on_load :load
    def load, do: Process.sleep(300)
  end
end

defmodule Tariffs do
  use GenServer
  def start_link(_), do: GenServer.start_link(__MODULE__, nil, name: __MODULE__)
  def zones, do: GenServer.call(__MODULE__, :zones)
  def await_update, do: GenServer.call(__MODULE__, :await_update, :infinity)

  def init(nil), do: {:ok, nil}
  def handle_call(:zones, _, nil), do: {:reply, Enum.map(1..8, &Module.concat(Tariffs, "Zone#{&1}").module_info(:module)), nil}
  def handle_call(:await_update, _, nil), do: {:noreply, nil}
end
