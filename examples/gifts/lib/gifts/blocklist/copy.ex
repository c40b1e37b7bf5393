defmodule Gifts.Blocklist.Copy do
  @moduledoc "This node's copy of the blocklist: loaded at boot, and kept up to date by broadcasts."
  use GenServer

  @spec start_link(term) :: GenServer.on_start()
  def start_link(_options), do: GenServer.start_link(__MODULE__, nil, name: __MODULE__)

  @spec all() :: [integer]
  def all, do: :ets.select(__MODULE__, [{{:"$1"}, [], [:"$1"]}])

  @spec put(integer) :: true
  def put(id), do: :ets.insert(__MODULE__, {id})

  @impl true
  def init(nil) do
    Phoenix.PubSub.subscribe(Gifts.PubSub, "blocks")
    :ets.new(__MODULE__, [:named_table, :public, :ordered_set])
    Enum.each(Gifts.Blocklist.stored(), &put/1)
    {:ok, nil}
  end

  @impl true
  def handle_info({:blocked, id}, nil) do
    put(id)
    {:noreply, nil}
  end
end
