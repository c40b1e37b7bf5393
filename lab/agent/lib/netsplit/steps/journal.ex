defmodule Netsplit.Steps.Journal do
  @moduledoc """
  Records the running test's steps on node a. Each touch (store access) belongs to the latest
  step.
  """

  alias Netsplit.Steps.{Program, State, Stores}

  @type store :: %{:name => String.t(), :kind => atom, optional(atom) => term}

  # Accesses from these processes are ignored: they run the application's callbacks on every node.
  @replicated_server_modules [Phoenix.Tracker.Shard, DeltaCrdt.CausalCrdt]

  # Beyond this many store accesses in one step, duplicates are dropped.
  @max_ordered_accesses 100

  @spec open() :: true
  def open do
    State.take({:test, :_})
    State.put({:test, :index}, -1)
  end

  @spec close() :: map
  def close do
    steps =
      for {step, index} <- Enum.with_index(State.all({:test, {:step, :_}})),
          do: Map.put(step, :touches, Enum.dedup(State.all({:test, {:touch, index, :_}})))

    stateful? = Enum.any?(steps, fn step -> Enum.any?(step.touches, & &1.store) end)
    repeats = State.all({:test, {:repeat, :_}})
    crashes = State.all({:test, {:crash, :_}})
    spoiled = State.get({:test, :spoiled})
    State.take({:test, :_})
    steps = if stateful?, do: steps, else: Enum.map(steps, &%{&1 | touches: []})
    %{steps: steps, repeats: repeats, crashes: crashes, spoiled: spoiled}
  end

  @doc "Returns the index of the latest step: -1 before the first, and nil outside a test."
  @spec current_step_index() :: integer | nil
  def current_step_index, do: State.get({:test, :index})

  @spec step(integer | nil) :: map | nil
  def step(index), do: State.get({:test, {:step, index}})

  @spec put_step(non_neg_integer, map) :: true
  def put_step(index, step) do
    State.put({:test, {:step, index}}, step)
    State.put({:test, :index}, index)
  end

  @doc "Whether the application is serving a step, rather than booting or being set up by the test."
  @spec serving_step?() :: boolean
  def serving_step?,
    do:
      match?(
        %{kind: kind} when kind != :look,
        State.at_home(fn -> step(current_step_index()) end)
      )

  @spec invalidate_run(String.t()) :: boolean
  def invalidate_run(reason), do: State.put_new({:test, :spoiled}, reason)

  @doc "Records the crash of a process of this node, also while a read is repeated."
  @spec record_crash(map) :: term
  def record_crash(crash) do
    crash = Map.put(crash, :node, State.label(node()))

    State.at_home(fn ->
      with index when index not in [nil, -1] <-
             current_step_index() || State.get({:test, :repeating}),
           do:
             State.put({:test, {:crash, State.increment(:crashes)}}, Map.put(crash, :step, index))
    end)
  end

  @doc "Runs a function without recording its store accesses."
  @spec without_recording((() -> result)) :: result when result: term
  def without_recording(function) do
    index = current_step_index()
    State.put({:test, :index}, nil)

    try do
      function.()
    after
      State.put({:test, :index}, index)
    end
  end

  @doc """
  Records an access to a store. A nil store means the database, a mock or an external service.
  """
  @spec record_access(store | nil, :read | :miss | :write) :: term
  def record_access(store, does) do
    touch = %{
      store: store[:name],
      key: store[:key],
      saw: store[:saw],
      does: does,
      node: State.label(node())
    }

    touch = if store, do: Map.merge(touch, Program.current_location()), else: touch
    touch = for flag <- [:asks, :blind], store[flag], into: touch, do: {flag, true}
    about = store && Map.take(store, [:name, :kind, :library])

    if Stores.module_of(self()) not in @replicated_server_modules,
      do: State.at_home(fn -> append_access(current_step_index(), touch, about) end)
  end

  defp append_access(index, _touch, _about) when index in [nil, -1], do: nil

  defp append_access(index, touch, about) do
    count = State.increment({:test, {:touches, index}})

    touch = if count > @max_ordered_accesses, do: %{touch | key: nil, saw: nil}, else: touch

    State.put(
      {:test, {:touch, index, if(count > @max_ordered_accesses, do: touch, else: count)}},
      touch
    )

    if touch.store do
      State.put_new({:store, touch.store}, about)
      if touch.does == :write, do: State.put({:test, :unsettled}, index)
      if touch.does == :write, do: State.put({:test, :last_write}, index)
    end
  end
end
