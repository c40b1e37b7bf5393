defmodule Netsplit.Race.Pause do
  @moduledoc """
  Finds out which call a process works for, and holds the process until the conductor releases it.

  The call is a `:seq_trace` label, which follows messages and spawns, also between nodes. A message
  without a label clears it, so the last one is kept in the process dictionary. Processes that work
  for no call are never held.
  """

  @table __MODULE__
  @frames 12
  @backtrace_depth 64

  @type side :: :a | :b | :setup | :observe

  @doc "Creates the state of this node. The caller owns it."
  @spec init() :: :ok
  def init do
    :erlang.system_flag(:backtrace_depth, @backtrace_depth)
    :ets.new(@table, [:named_table, :public])
    :ets.new(__MODULE__.Run, [:named_table, :public])
    :ok
  end

  @doc "State that lasts as long as the node."
  @spec put(term, term) :: true
  def put(key, value), do: :ets.insert(@table, {key, value})

  @spec get(term, term) :: term
  def get(key, default \\ nil), do: lookup(@table, key, default)

  @doc "Computes a value once for each key. Every schedule repeats the same statements and frames."
  @spec once(term, (() -> value)) :: value when value: term
  def once(key, compute), do: with(nil <- get(key), do: tap(compute.(), &put(key, &1)))

  @doc "Starts a schedule. Labels of earlier schedules no longer count."
  @spec begin(integer | nil) :: true
  def begin(run) do
    :ets.delete_all_objects(__MODULE__.Run)
    put_in_run(:run, run)
  end

  @doc "State that lasts for one schedule."
  @spec put_in_run(term, term) :: true
  def put_in_run(key, value), do: :ets.insert(__MODULE__.Run, {key, value})

  @spec get_in_run(term, term) :: term
  def get_in_run(key, default \\ nil), do: lookup(__MODULE__.Run, key, default)

  @doc "The entries of this schedule whose key is `{tag, key}`."
  @spec all_in_run(atom) :: [{term, term}]
  def all_in_run(tag),
    do: for([key, value] <- :ets.match(__MODULE__.Run, {{tag, :"$1"}, :"$2"}), do: {key, value})

  @spec count(term, integer) :: integer
  def count(key, amount), do: :ets.update_counter(__MODULE__.Run, key, amount, {key, 0})

  defp lookup(table, key, default) do
    case :ets.lookup(table, key) do
      [{_, value}] -> value
      [] -> default
    end
  end

  @doc "Makes the calling process the one that runs a call."
  @spec enter(side) :: side | nil
  def enter(side) do
    Process.put(:netsplit_root, {get_in_run(:run), side})
    side()
  end

  @doc "The call that this process works for. Also restores its label."
  @spec side() :: side | nil
  def side do
    run = get_in_run(:run)
    token = with {:label, label} <- :seq_trace.get_token(:label), do: label
    inherited = for caller <- Process.get(:"$callers", []), do: get_in_run(caller)
    labels = [Process.get(:netsplit_root), token, Process.get(:netsplit_label) | inherited]

    with {_, side} = label <- run && Enum.find(labels, &match?({^run, _}, &1)) do
      if Process.put(:netsplit_label, label) != label, do: put_in_run(self(), label)
      :seq_trace.set_token(:label, label)
      side
    end
  end

  @doc """
  Waits for the conductor, and returns whether it did. `describe` is only called if there is a pause.
  A process that is `:blocked` is released after each step of another, to try its lock again.
  """
  @spec pause(:ready | :blocked, (() -> map)) :: boolean
  def pause(state \\ :ready, describe) do
    side = side()
    conductor = get_in_run(:conductor)
    held? = side in [:a, :b] and conductor != nil
    if held?, do: hold(conductor, side, state, Map.put(describe.(), :stack, stack()))
    held?
  end

  defp hold(conductor, side, state, step) do
    :seq_trace.set_token([])
    monitor = Process.monitor(conductor)
    send(conductor, {:paused, self(), side, name(), state, step})

    receive do
      :netsplit_go -> Process.demonitor(monitor, [:flush])
      {:DOWN, ^monitor, _, _, _} -> put_in_run(:conductor, nil)
    end

    side()
  end

  @doc "Tells the conductor that the last step of this process has changed rows of these tables."
  @spec changed([String.t()]) :: side | nil
  def changed(tables) do
    side = side()
    :seq_trace.set_token([])

    if conductor = get_in_run(:conductor),
      do: send(conductor, {:changed, self(), side, name(), tables})

    side()
  end

  defp name do
    case {Process.get(:netsplit_root), Process.get(:"$initial_call")} do
      {{_, _}, _} -> nil
      {nil, {:supervisor, _, _}} -> "a supervisor"
      {nil, {module, :init, 1}} -> inspect(module)
      {nil, _} -> if Process.get(:"$callers"), do: "Task", else: "another process"
    end
  end

  @doc "Runs `fun` as work that is under way although the process waits: a statement or a sleep."
  @spec under_way(:statements | :waits, (() -> result)) :: result when result: term
  def under_way(counter, fun) do
    run = get_in_run(:run)
    counted? = side() != nil
    if counted?, do: count(counter, 1)

    try do
      fun.()
    after
      if counted? and get_in_run(:run) == run, do: count(counter, -1)
      side()
    end
  end

  @doc "The innermost frames in the project's code, or in a dependency that is rewritten."
  @spec stack() :: [map]
  def stack do
    # Phoenix lowers the depth to its `:stacktrace_depth` when it starts, which cuts off the action.
    :erlang.system_flag(:backtrace_depth, @backtrace_depth)

    # A library's Task, such as a parallel preload, stands where its caller waits for it.
    Enum.find_value([self() | Process.get(:"$callers", [])], [], fn pid ->
      with true <- is_pid(pid) and node(pid) == node(),
           {:current_stacktrace, frames} <- Process.info(pid, :current_stacktrace),
           inner = Enum.take_while(frames, &(not match?({__MODULE__, :below, _, _}, &1))),
           [_ | _] = places <- places(inner) ++ get_in_run({:frames, pid}, []),
           do: Enum.take(places, @frames),
           else: (_ -> nil)
    end)
  end

  @doc "Runs `fun` with one more frame on its stack, for code of the user that is data and leaves none."
  @spec in_frame(map, (() -> result)) :: result when result: term
  def in_frame(frame, fun), do: below(Enum.dedup([frame | stack()]), fun)

  # On the stack, this function stands for `frames`.
  defp below(frames, fun) do
    outer = get_in_run({:frames, self()}, [])
    put_in_run({:frames, self()}, frames)

    try do
      fun.()
    after
      put_in_run({:frames, self()}, outer)
    end
  end

  @spec places(Exception.stacktrace()) :: [map]
  def places(frames) do
    places =
      for {module, function, arity, location} <- frames,
          {_, _} = source <- [get({:source, module})],
          is_integer(location[:line]) and location[:line] > 0,
          arity = if(is_list(arity), do: length(arity), else: arity),
          not pipeline?(module, Atom.to_string(function), arity),
          frame = {module, function, arity, location[:file], location[:line]},
          place = once({:place, frame, source}, fn -> place(frame, source) end),
          do: place

    Enum.take(places, @frames)
  end

  # Plug and Phoenix generate these functions at the line of `defmodule`, which is never the cause.
  defp pipeline?(_module, "__pipe_through" <> _, _arity), do: true
  defp pipeline?(module, "action", 2), do: function_exported?(module, :call, 2)
  defp pipeline?(_module, name, _), do: name in ~w(plug_builder_call phoenix_controller_pipeline)

  defp place({module, function, arity, named, line}, {file, own?}) do
    name = Exception.format_mfa(module, function, arity)
    name = String.replace(name, ~r/^anonymous fn\/\d+ in /, "")

    same_file?(to_string(named), file) and %{path: file, line: line, function: name, own: own?}
  end

  # Code that a library injects may keep its own file and line. The base name alone does not show
  # that: Phoenix has an `endpoint.ex` too. The starts of the two paths may differ.
  defp same_file?(named, file) do
    [named, file]
    |> Enum.map(&(&1 |> Path.split() |> Enum.reverse() |> Enum.take(2)))
    |> Enum.zip()
    |> Enum.all?(fn {x, y} -> x == y end)
  end
end
