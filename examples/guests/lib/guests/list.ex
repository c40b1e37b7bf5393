defmodule Guests.List do
  @moduledoc """
  The guest list: one process for the whole cluster.

  The planted mistake: in a partition, each side starts its own.
  When the sides meet again, `:global` kills one of the two.
  """
  use GenServer, restart: :temporary

  @spec start_link(term) :: GenServer.on_start()
  def start_link(_argument) do
    GenServer.start_link(__MODULE__, [], name: {:global, __MODULE__})
  end

  @spec find_or_start() :: pid
  def find_or_start do
    case DynamicSupervisor.start_child(Guests.Lists, __MODULE__) do
      {:ok, list} -> list
      {:error, {:already_started, list}} -> list
    end
  end

  @spec guests(pid) :: [String.t()]
  def guests(list), do: GenServer.call(list, :guests)

  @spec add(pid, String.t()) :: :ok
  def add(list, name), do: GenServer.call(list, {:add, name})

  @doc "The caller then gets `{:guests, names}` after each change."
  @spec subscribe() :: :ok | {:error, term}
  def subscribe, do: Phoenix.PubSub.subscribe(Guests.PubSub, "guests")

  @impl true
  def init(guests), do: {:ok, guests}

  @impl true
  def handle_call(:guests, _from, guests), do: {:reply, guests, guests}

  def handle_call({:add, name}, _from, guests) do
    guests = guests ++ [name]
    Phoenix.PubSub.broadcast(Guests.PubSub, "guests", {:guests, guests})
    {:reply, :ok, guests}
  end
end
