defmodule Netsplit.Race.Memory do
  @moduledoc """
  Reads the in-memory state left by the processes that worked for a call: their own state, and the
  servers, ETS tables, caches and persistent terms they wrote to.
  """

  alias Netsplit.Race.{Pause, Term}

  @timeout 500
  @max_bytes 1_000_000

  @doc "Records the calling process, which runs a statement, if it is a server."
  @spec note_reader() :: term
  def note_reader do
    with {_, :init, 1} <- Process.get(:"$initial_call") do
      case Process.info(self(), :registered_name) do
        {_, []} -> note({:server, self()})
        {_, name} -> note({:server, name})
      end
    end
  end

  @doc "Records the target of an operation that may write."
  @spec note_write(module, [term]) :: term
  def note_write(module, [name | _]) when module in [Agent, GenServer], do: note({:server, name})
  def note_write(module, [name | _]) when module in [:ets, Cachex], do: note({:ets, name})

  def note_write(module, [name | _]) when module in [:persistent_term, ConCache],
    do: note({module, name})

  def note_write(_module, _arguments), do: nil

  defp note(store),
    do: Process.get(:netsplit_root) || Pause.put_in_run({__MODULE__, store}, true)

  @doc "The contents of the recorded stores of each node, in the form of `observe`."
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
    value = read(store)
    if :erlang.external_size(value) <= @max_bytes, do: [Term.encode(value)], else: []
  catch
    # The process has exited, or the table is private.
    _, _ -> []
  end

  defp read({:server, name}), do: :sys.get_state(name, @timeout)
  defp read({:ets, table}), do: MapSet.new(:ets.tab2list(table))
  defp read({:persistent_term, key}), do: :persistent_term.get(key)
  defp read({ConCache, name}), do: read({:ets, apply(ConCache, :ets, [name])})
end
