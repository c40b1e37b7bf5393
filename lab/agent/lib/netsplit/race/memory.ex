defmodule Netsplit.Race.Memory do
  @moduledoc """
  Reads the in-memory state left by the servers and tasks involved in a racing call: their own
  state, and the servers, ETS tables, caches and persistent terms they wrote to.
  """

  alias Netsplit.Race.{Pause, Term}

  @get_state_timeout_ms 500
  @max_bytes 1_000_000

  @doc """
  Records the calling process as a store to read, if it is a server. Called when it runs SQL.
  """
  @spec note_reader() :: term
  def note_reader do
    with {_, :init, 1} <- Process.get(:"$initial_call") do
      case Process.info(self(), :registered_name) do
        {_, []} -> record_store({:server, self()})
        {_, name} -> record_store({:server, name})
      end
    end
  end

  @doc "Records the target of an operation that may write."
  @spec note_write(module, [term]) :: term
  def note_write(module, [name | _]) when module in [Agent, GenServer],
    do: record_store({:server, name})

  def note_write(module, [name | _]) when module in [:ets, Cachex], do: record_store({:ets, name})

  def note_write(module, [name | _]) when module in [:persistent_term, ConCache],
    do: record_store({module, name})

  def note_write(_module, _arguments), do: nil

  defp record_store(store),
    do: Process.get(:netsplit_root) || Pause.put_in_run({__MODULE__, store}, true)

  @doc """
  Returns the contents of each node's recorded stores, encoded like a race's `observe` result.
  """
  @spec observe(map) :: [map]
  def observe(%{nodes: nodes}),
    do: for(node <- nodes, do: :erpc.call(String.to_atom(node), __MODULE__, :contents, []))

  @spec contents() :: map
  def contents do
    stores = __MODULE__ |> Pause.all_in_run() |> Enum.sort()

    case Enum.flat_map(stores, fn {store, _} -> encode_store(store) end) do
      [only] -> %{value: only}
      several -> %{value: %{tuple: several}}
    end
  end

  defp encode_store(store) do
    value = read_store(store)
    if :erlang.external_size(value) <= @max_bytes, do: [Term.encode(value)], else: []
  catch
    # The process has exited, or the table is private.
    _, _ -> []
  end

  defp read_store({:server, name}), do: :sys.get_state(name, @get_state_timeout_ms)
  defp read_store({:ets, table}), do: MapSet.new(:ets.tab2list(table))
  defp read_store({:persistent_term, key}), do: :persistent_term.get(key)
  defp read_store({ConCache, name}), do: read_store({:ets, apply(ConCache, :ets, [name])})
end
