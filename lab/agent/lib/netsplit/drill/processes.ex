defmodule Netsplit.Drill.Processes do
  @moduledoc """
  Finds each local process's module and the call it is blocked in, without messaging it.
  """

  alias Netsplit.Drill.{Evaluation, Places, Text}

  @watched_modules [
    Swarm.Tracker,
    Horde.RegistryImpl,
    Horde.DynamicSupervisorImpl,
    Horde.ProcessesSupervisor,
    DeltaCrdt.CausalCrdt,
    Phoenix.Tracker.Shard,
    :erpc
  ]

  @blocking_calls [
    gen: :do_call,
    gen_statem: :call_clean,
    gen_server: :rec_nodes,
    gen_server: :do_multi_call,
    gen_server: :mc_recv,
    erpc: :call,
    erpc: :receive_response,
    erpc: :mcall_receive_replies,
    "Elixir.Task": :await,
    "Elixir.Task": :await_receive,
    "Elixir.Task": :await_many
  ]

  @server_loop_functions ~w(loop handle_msg try_dispatch try_handle_call try_handle_cast try_handle_info try_handle_continue)a

  # Larger processes get no backtrace, since it prints every term on the stack.
  @max_heap_words 500_000

  @doc """
  Returns `{processes, cache}`: the local processes with their modules, and those whose module is
  final, to pass as `known` next time.
  """
  @spec list(%{pid => module}) :: {[{pid, module}], %{pid => module}}
  def list(known) do
    processes =
      for pid <- Process.list(),
          {module, final?} <- [if(known[pid], do: {known[pid], true}, else: identify_module(pid))],
          do: {pid, module, final?}

    {for({pid, module, _} <- processes, do: {pid, module}),
     for({pid, module, true} <- processes, into: %{}, do: {pid, module})}
  end

  # Returns `{module, final?}`. The result is final only for a waiting process: one that has not
  # run yet has not recorded its initial call.
  defp identify_module(pid) do
    with [status: status, initial_call: spawned, dictionary: dictionary] <-
           Process.info(pid, [:status, :initial_call, :dictionary]) do
      recorded = with {_, call} <- List.keyfind(dictionary, :"$initial_call", 0), do: call

      module =
        callback_module(pid, recorded) || initial_call_module(recorded) ||
          spawned_module(pid, spawned)

      {module, status == :waiting}
    end
  end

  # Finds the callback module of a GenServer that overwrote its initial call as a label. The
  # server loop keeps the module on the stack, since OTP 26 inside a record. Agents are skipped:
  # their initial call identifies them.
  defp callback_module(pid, {module, function, _})
       when module != :supervisor and function != :init do
    with [current_stacktrace: stack, total_heap_size: heap] when heap <= @max_heap_words <-
           Process.info(pid, [:current_stacktrace, :total_heap_size]),
         true <- Enum.any?(stack, &server_loop_frame?/1),
         {_, trace} <- Process.info(pid, :backtrace),
         false <- String.contains?(trace, "'Elixir.Agent.Server'"),
         slots = Regex.scan(module_slot_regex(), trace, capture: :all_but_first),
         [callback] <- for([name] <- slots, own <- user_server_module(name), uniq: true, do: own) do
      callback
    else
      _ -> nil
    end
  end

  defp callback_module(_pid, _recorded), do: nil

  defp module_slot_regex,
    do: ~r/^y\(\d+\) +(?:\{(?:callback_cache|server_data),.*fun )?'(Elixir\.[\w.]+)'/m

  defp server_loop_frame?({module, function, _, _}),
    do: module == :gen_server and function in @server_loop_functions

  defp user_server_module(name) do
    module = String.to_existing_atom(name)

    if Places.user_module?(module) and function_exported?(module, :init, 1),
      do: [module],
      else: []
  rescue
    ArgumentError -> []
  end

  @doc """
  Classifies a process. Only a `:server` returns user state from `:sys.get_state/2`. Other
  processes may crash on that request.
  """
  @spec behaviour(pid) :: :server | :supervisor | nil
  def behaviour(pid) do
    with [dictionary: dictionary, current_stacktrace: stack] <-
           Process.info(pid, [:dictionary, :current_stacktrace]) do
      case List.keyfind(dictionary, :"$initial_call", 0) do
        {_, {:supervisor, _, _}} ->
          :supervisor

        {_, {module, :init, 1}} ->
          if function_exported?(module, :handle_call, 3) or
               function_exported?(module, :callback_mode, 0),
             do: :server

        _ ->
          if Enum.any?(stack, &server_loop_frame?/1), do: :server
      end
    end
  end

  @doc "The module of an initial call as `:proc_lib` records it."
  @spec initial_call_module(term) :: module | nil
  def initial_call_module({:supervisor, module, _}), do: module
  def initial_call_module({module, _, _}) when is_atom(module), do: module
  def initial_call_module(_other), do: nil

  defp spawned_module(pid, {:erlang, :apply, 2}) do
    case Process.info(pid, :current_stacktrace) do
      {_, [_ | _] = stack} -> elem(List.last(stack), 0)
      _ -> :erlang
    end
  end

  defp spawned_module(_pid, {module, _, _}), do: module

  @doc """
  Describes the user's processes, the name holders, and the servers of watched libraries.
  `holders` maps a pid to `true` if it belongs to the user despite running a library's module.
  `whereis` resolves a name on another node.
  """
  @spec describe([{pid, module}], %{pid => boolean}, ({atom, node} -> pid | nil)) :: map
  def describe(processes, holders, whereis) do
    for {pid, module} <- processes,
        listed? <- [Places.user_module?(module) or is_map_key(holders, pid)],
        listed? or module in @watched_modules,
        {:current_function, current} <- [Process.info(pid, :current_function)],
        waits <- [if(blocking_frame?(current), do: pending_call(pid, whereis))],
        listed? or waits != nil or module != :erpc,
        into: %{} do
      process = Places.put_location(%{module: inspect(module)}, Places.module_location(module))
      temporary? = is_map_key(holders, pid) and temporary?(module)
      process = if temporary?, do: Map.put(process, :temporary, true), else: process
      process = if holders[pid], do: Map.put(process, :own, true), else: process
      {Text.pid(pid), if(waits, do: Map.put(process, :waits, waits), else: process)}
    end
  end

  # Whether the child spec has `restart: :temporary`. A custom `child_spec/1` is user code and may
  # fail on `[]`, so it runs in a separate process and the result is cached.
  defp temporary?(module) do
    with true <- Places.user_module?(module), nil <- Process.get({:temporary, module}) do
      result = Evaluation.run(fn -> module.child_spec([]) end, 500)
      temporary? = match?({:ok, %{restart: :temporary}}, result)
      Process.put({:temporary, module}, temporary?)
      temporary?
    end
  end

  defp blocking_frame?(frame),
    do: is_tuple(frame) and {elem(frame, 0), elem(frame, 1)} in @blocking_calls

  defp pending_call(pid, whereis) do
    with [current_stacktrace: [top | _] = stack, monitors: monitors, total_heap_size: heap] <-
           Process.info(pid, [:current_stacktrace, :monitors, :total_heap_size]),
         true <- blocking_frame?(top),
         {_, trace} <-
           Process.info(pid, if(heap > @max_heap_words, do: :reductions, else: :backtrace)) do
      # Identify the pending call by its reference, which only the backtrace exposes.
      trace = to_string(trace)
      references = Regex.scan(~r/#Ref<[\d.]+>/, trace)
      id = Text.digest(if references == [], do: trace, else: references)
      waits = Places.put_location(%{id: id}, Places.user_frame_location(stack))

      case callee(monitors, trace, whereis) do
        nil -> waits
        callee -> Map.put(waits, :on, Text.pid(callee))
      end
    else
      _ -> nil
    end
  end

  # A call monitors its callee. With several monitors, pick the one mentioned in the top stack
  # frames.
  defp callee(monitors, trace, whereis) do
    frames = trace |> String.split("Return addr", parts: 3) |> Enum.take(2) |> Enum.join()

    candidates =
      with [_, _ | _] = targets <- for({:process, target} <- monitors, uniq: true, do: target),
           do: Enum.filter(targets, &named_in?(frames, &1))

    case candidates do
      [pid] when is_pid(pid) -> pid
      [{name, node}] when node == node() -> Process.whereis(name)
      [remote] -> whereis.(remote)
      _unknown -> nil
    end
  end

  defp named_in?(frames, {name, _node}), do: String.contains?(frames, Atom.to_string(name))

  defp named_in?(frames, pid) do
    name =
      with true <- node(pid) == node(), {_, name} <- Process.info(pid, :registered_name), do: name

    String.contains?(frames, to_string(:erlang.pid_to_list(pid))) or
      (name not in [false, nil, []] and named_in?(frames, {name, node()}))
  end
end
