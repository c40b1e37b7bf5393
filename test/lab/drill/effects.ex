defmodule Desk.Parcel do
  @type t :: %__MODULE__{id: String.t(), grams: pos_integer}
  defstruct [:id, :grams]
end

defmodule Desk do
  use GenServer
  def start_link(path), do: GenServer.start_link(__MODULE__, path, name: __MODULE__)

  @spec weigh(Desk.Parcel.t(), :air | :sea) :: :ok
  def weigh(parcel, route), do: GenServer.call(__MODULE__, {:note, {parcel.grams + 1, Map.fetch!(%{air: 1, sea: 2}, route)}})
  def shelve(%{"row" => row}, {x, y}, side) when is_integer(row) and side in [:left, :right], do: GenServer.call(__MODULE__, {:note, {row, x + y, side}})
  def label(text), do: GenServer.call(__MODULE__, {:note, Courier.format(text)})
  def notes, do: GenServer.call(__MODULE__, :notes)
  def clear, do: GenServer.call(__MODULE__, :clear)
  def pure(text), do: text

  def archive, do: GenServer.call(__MODULE__, :archive)
  def print(text), do: GenServer.cast(__MODULE__, {:print_later, text})
  def track(id), do: label(Courier.track(id))
  def page(id), do: label(Courier.page(Pager, id))
  def notify(id), do: label(Application.fetch_env!(:shop, :notifier).track(id))
  def remotely(id), do: :erpc.call(node(), Courier, :track, [id])

  def init(path), do: {:ok, {path, []}}
  def handle_call({:note, note}, _, {path, notes}), do: {:reply, :ok, {path, [note | notes]}}
  def handle_call(:notes, _, state), do: {:reply, elem(state, 1), state}
  def handle_call(:clear, _, {path, _}), do: {:reply, :ok, {path, []}}
  def handle_call(:archive, _, {path, _} = state), do: {:reply, File.write(path, "called"), state}

  def handle_cast({:print_later, _text}, state) do
    send(self(), :print)
    {:noreply, state}
  end

  def handle_info(:print, {path, _} = state) do
    System.cmd("touch", [path])
    {:noreply, state}
  end
end
