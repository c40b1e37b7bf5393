defmodule Netsplit.Steps.Router do
  @moduledoc "Runs each step of a test on node a or b, as the CLI's `placement` specifies."

  alias Netsplit.Steps.{Calls, Disk, Gate, Journal, Remote, Repeats, Restart, Settings, Sharing}
  alias Netsplit.Steps.{Indirect, Sockets, Starts, State, Stores}

  # Calls beyond this limit are not treated as steps. A property test can make far more.
  @max_steps 1000

  @spec call(module, atom, list) :: term
  def call(module, function, arguments) do
    call = {module, function, arguments}

    cond do
      Stores.call_category(module, function) == :new ->
        apply(module, function, Sharing.public_table_arguments(module, arguments))

      self() != State.get(:tester) or State.get({:test, :busy?}, false) ->
        route_fake_call(call)

      true ->
        route(
          Calls.step_kind({module, function, length(arguments)}),
          call,
          Journal.current_step_index()
        )
    end
  end

  # A fake's state represents a service outside the cluster, so both nodes use node a's copy.
  defp route_fake_call({module, function, arguments} = call) do
    family = Stores.call_category(module, function)
    target = List.first(arguments)

    named? =
      is_atom(target) or family == :term or (is_reference(target) and node(target) != node())

    if family, do: Journal.record_access(nil, :read)
    node = if family && named?, do: State.home(), else: node()
    Indirect.seen(family, fn -> Sharing.apply_on_node(node, call) end)
  end

  # Exclude tests that patch modules: node b would run the real code, with its real effects.
  defp route(:patch, {module, function, arguments}, index) do
    if index,
      do: Journal.invalidate_run("#{inspect(module)} replaces code on one node only"),
      else: State.put(:patcher, self())

    apply(module, function, arguments)
  end

  defp route(:start, call, _index),
    do: Journal.without_recording(fn -> Starts.start_on_both_nodes(call) end)

  defp route(kind, {module, function, arguments} = call, latest) do
    socket = if kind == :event, do: Sockets.opening_step_index(List.first(arguments))

    if latest == nil or latest >= @max_steps or (kind == :event and socket == nil) do
      apply(module, function, arguments)
    else
      step =
        Map.merge(Calls.describe(kind, module, function, arguments), %{
          socket: socket,
          place: test_location()
        })

      placement = State.get(:placement, %{})
      called? = step[:file] != nil and (latest + 1) in Map.get(placement, :asCalls, [])
      step = if called? and kind == :look, do: %{step | kind: :call}, else: step
      State.put({:test, :busy?}, true)

      try do
        run_step(step, latest + 1, call, placement)
      after
        State.put({:test, :busy?}, false)
      end
    end
  end

  defp run_step(step, index, {module, function, arguments} = call, placement) do
    label = node_label(step, index, arguments, placement)
    step = Map.put(step, :node, label)
    node = if label == :a, do: node(), else: State.get(:other)

    if placement[:restartAt] == index,
      do: Journal.without_recording(fn -> Restart.rolling_restart(placement.pauseMs) end)

    if State.second_node_joined?(), do: sync_nodes(label, placement.pauseMs)
    Journal.put_step(index, step)

    if step.kind == :mount or function == :subscribe,
      do: Journal.record_access(Stores.for_call(:broadcast, module, function, []), :read)

    run = fn -> Gate.call(module, function, Netsplit.Regexes.localize(arguments)) end

    try do
      if step.kind in [:mount, :event], do: run.(), else: Remote.run_on_node(node, run)
    catch
      kind, reason ->
        text = Netsplit.Drill.Text.failure(kind, reason, __STACKTRACE__)
        answer = Netsplit.Drill.Text.shorten(text, 80)
        Journal.put_step(index, Map.merge(step, %{answer: answer, raised: true}))
        :erlang.raise(kind, reason, __STACKTRACE__)
    else
      value ->
        if module == Phoenix.ChannelTest, do: State.on(node, &await_idle/0)
        Journal.put_step(index, Map.put(step, :answer, Calls.format_result(step.kind, value)))

        if index in Map.get(placement, :everywhere, []) and step.kind == :look and
             not is_pid(List.first(arguments)),
           do: for(other <- State.nodes() -- [node], do: repeat_on(other, run))

        if placement[:repeats],
          do:
            Repeats.after_step(index, call, placement.repeats, fn ->
              sync_nodes(:b, placement.pauseMs)
            end)

        value
    end
  end

  # Repeats the step on another node, unless it wrote to a shared store, which already has the
  # write.
  defp repeat_on(node, run) do
    shared = State.get(:shared)

    written =
      for %{does: :write, store: name} <-
            State.all({:test, {:touch, Journal.current_step_index(), :_}}),
          do: name

    if written -- shared == written,
      do:
        Journal.without_recording(fn ->
          State.try_or_default(fn -> Remote.run_on_node(node, run) end)
        end)
  end

  defp node_label(%{kind: :event, socket: socket}, _, _, _), do: Journal.step(socket)[:node] || :a
  defp node_label(%{kind: :look}, _, [pid | _], _) when is_pid(pid), do: State.label(node(pid))

  defp node_label(%{kind: :look}, _, [handle | _], _) when is_reference(handle),
    do: State.label(node(handle))

  defp node_label(%{kind: :look}, _, _, _),
    do: Journal.step(State.get({:test, :last_write}))[:node] || :a

  defp node_label(_, index, _, %{onB: ranges}),
    do: if(Enum.any?(ranges, fn [first, last] -> index in first..last//1 end), do: :b, else: :a)

  defp node_label(_, _, _, _), do: :a

  defp sync_nodes(label, pause) do
    Settings.synchronize()

    Journal.without_recording(fn ->
      Enum.each(State.take({:test, {:placed, :_}}), &await_name/1)
    end)

    with %{node: writer} when writer != label <- Journal.step(State.get({:test, :unsettled})) do
      Process.sleep(pause)
      State.on_both(&await_idle/0)
      State.take({:test, :unsettled})
    end

    Disk.synchronize()
  end

  # Horde may start a process on the other node, even if no step runs there.
  defp await_name(name, tries \\ 100) do
    found = State.on_both(fn -> State.try_or_default(fn -> GenServer.whereis(name) end) end)

    if tries > 0 and Enum.any?(found) and nil in found do
      Process.sleep(20)
      await_name(name, tries - 1)
    end
  end

  defp await_idle(tries \\ 50) do
    if tries > 0 and
         (:erlang.statistics(:total_active_tasks_all) > 1 or State.all({:inside, :_}) != []) do
      Process.sleep(1)
      await_idle(tries - 1)
    end
  end

  defp test_location do
    {_, stack} = Process.info(self(), :current_stacktrace)

    Enum.find_value(stack, fn {_, _, _, at} ->
      if String.ends_with?(to_string(at[:file]), ".exs") and at[:line],
        do: %{
          path: Netsplit.Record.Modules.relative_path(Path.expand(at[:file])),
          line: at[:line]
        }
    end)
  end
end
