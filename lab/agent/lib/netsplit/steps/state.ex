defmodule Netsplit.Steps.State do
  @moduledoc "Per-node state of the run, in ETS. Keys of the form `{:test, …}` last for one test."

  @spec start() :: :ok
  def start do
    create = fn -> :ets.new(__MODULE__, [:named_table, :public, :ordered_set]) end
    {:ok, _} = Agent.start(create)
    :ok
  end

  @spec get(term, term) :: term
  def get(key, default \\ nil),
    do: with([{_, value}] <- :ets.lookup(__MODULE__, key), do: value, else: (_ -> default))

  @spec put(term, term) :: true
  def put(key, value), do: :ets.insert(__MODULE__, {key, value})

  @spec put_new(term, term) :: boolean
  def put_new(key, value), do: :ets.insert_new(__MODULE__, {key, value})

  @spec increment(term) :: pos_integer
  def increment(key), do: :ets.update_counter(__MODULE__, key, 1, {key, 0})

  @doc "The values of the keys that match a pattern, in the order of the keys."
  @spec all(term) :: [term]
  def all(pattern), do: :ets.select(__MODULE__, [{{pattern, :"$1"}, [], [:"$1"]}])

  @spec take(term) :: [term]
  def take(pattern),
    do: tap(all(pattern), fn _ -> :ets.match_delete(__MODULE__, {pattern, :_}) end)

  @spec home() :: node
  def home, do: get(:home, node())

  @spec home?() :: boolean
  def home?, do: get(:home) == nil

  @doc "Whether node b has joined, which happens after the first run of the suite."
  @spec second_node_joined?() :: boolean
  def second_node_joined?, do: get(:other) != nil

  @doc "Returns the nodes, with node a first."
  @spec nodes() :: [node]
  def nodes, do: Enum.uniq([home(), node(), get(:other, node())])

  @spec label(node) :: :a | :b
  def label(node), do: if(node == home(), do: :a, else: :b)

  @doc "Runs a function on a node, and raises what it raises."
  @spec on(node, (() -> result)) :: result when result: term
  def on(node, function) when node == node(), do: function.()

  def on(node, function) do
    :erpc.call(node, function)
  catch
    :error, {:exception, reason, stack} -> :erlang.raise(:error, reason, stack)
    :exit, {:exception, reason} -> exit(reason)
  end

  @spec at_home((() -> result)) :: result when result: term
  def at_home(function), do: on(home(), function)

  @spec on_other((() -> result)) :: result when result: term
  def on_other(function), do: on(get(:other), function)

  @spec on_both((() -> result)) :: [result] when result: term
  def on_both(function), do: Enum.map(nodes(), &on(&1, function))

  @doc "Returns `default` if the function raises, exits or throws."
  @spec try_or_default((() -> term), term) :: term
  def try_or_default(function, default \\ nil) do
    function.()
  catch
    _, _ -> default
  end
end
