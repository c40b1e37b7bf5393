defmodule Netsplit.Drill.Script do
  @moduledoc """
  Runs the `steps` of a drill. `lab/drill/script/protocol.ts` describes the requests.

  The script runs in its own VM, outside the cluster, so faults do not affect it and nodes cannot
  see it. Each step is a command to the CLI, which also forwards the closures of `on` to the
  nodes.
  """

  alias Netsplit.Control
  alias Netsplit.Drill.{Evaluation, Places, Program, Text}
  alias Netsplit.Drill.Script.{Answers, Comparison, Ending, Options, Remote, Syntax}

  @type site :: %{line: pos_integer, text: String.t()}

  @deadline_key {__MODULE__, :deadline}
  @query_steps [:nodes, :running_nodes, :node_name]
  @poll_ms 100
  # The minimum timeout of an `on` inside `wait_until`, unless the `on` sets its own. Longer than
  # the default timeout of `GenServer.call/2`.
  @min_attempt_timeout_ms 6_000

  @spec run(%{waitMs: pos_integer}) :: Ending.t()
  def run(%{waitMs: wait_ms}) do
    Application.load(:ex_unit)
    Ending.start()
    :persistent_term.put(__MODULE__, wait_ms)

    case Evaluation.run(fn -> Ending.run_script(Program.fetch_closure!(:steps)) end, :infinity) do
      {:ok, ending} -> ending
      {:error, why} -> %{outcome: :invalid, text: "the script exited: #{why}"}
    end
  end

  @spec reply(%{to: String.t(), reply: map}) :: nil
  def reply(%{to: caller, reply: reply}) do
    send(Remote.decode(caller), {__MODULE__, reply})
    nil
  end

  @doc "Runs a step whose arguments are plain values."
  @spec step(atom, [term], site) :: term
  def step(name, [], site) when name in [:nodes, :running_nodes],
    do: Enum.map(send_command(name, %{}, site), &String.to_atom/1)

  def step(:node_name, [nodes], site) when is_list(nodes),
    do: Enum.map(nodes, &step(:node_name, [&1], site))

  def step(:node_name, [node], site),
    do: String.to_atom(send_command(:node_name, %{node: parse_node_name(node, site)}, site))

  def step(:heal, [], site), do: inject_fault(:heal, %{}, site)

  def step(:cut, arguments, site) do
    {options, sides} = Enum.split_with(arguments, &(&1 != [] and Keyword.keyword?(&1)))
    sides = with [[first | _] = nested] when is_list(first) <- sides, do: nested

    %{noticed: noticed} = fields = parse_options(:cut, Enum.concat(options), site)
    noticed = if is_boolean(noticed), do: noticed, else: parse_node_names(noticed, site)
    sides = Enum.map(sides, &parse_node_names(&1, site))
    inject_fault(:cut, Map.merge(fields, %{sides: sides, noticed: noticed}), site)
  end

  def step(:cut_link, [one, other], site), do: step(:cut_link, [one, other, []], site)

  def step(:cut_link, [one, other, options], site)
      when not is_list(one) and not is_list(other) and is_list(options) do
    link = parse_node_names([one, other], site)
    inject_fault(:cut_link, Map.put(parse_options(:cut_link, options, site), :link, link), site)
  end

  def step(:cut_link, _arguments, site),
    do: abort_invalid_step("`cut_link` takes two nodes, as in cut_link(:a, :b).", site)

  def step(:restart, [nodes, options], site) do
    fields = parse_options(:restart, options, site)
    inject_fault(:restart, Map.put(fields, :nodes, parse_node_names(nodes, site)), site)
  end

  def step(:shift_clock, [nodes, offset], site),
    do:
      inject_fault(
        :shift_clock,
        %{nodes: parse_node_names(nodes, site), byMs: parse_duration(offset, site)},
        site
      )

  def step(name, [nodes], site),
    do: inject_fault(name, %{nodes: parse_node_names(nodes, site)}, site)

  @doc "Returns what the function returns on the node, or raises, exits or throws as it does."
  @spec on(term, function, term, site) :: term
  def on(nodes, function, options, site) when is_list(nodes),
    do: Answers.mark_per_node(Enum.map(nodes, &on(&1, function, options, site)))

  def on(%MapSet{} = nodes, function, options, site),
    do: on(Enum.sort(nodes), function, options, site)

  def on(node, function, options, site) do
    deadline = Process.get(@deadline_key)

    timeout =
      parse_timeout(options, site) || (deadline && max(deadline - now(), @min_attempt_timeout_ms))

    call = %{
      node: parse_node_name(node, site),
      closure: Remote.encode(function),
      timeoutMs: timeout
    }

    case send_command(:on, Map.put(call, :isPoll, deadline != nil), site) do
      %{down: why} ->
        Ending.raise_as(Ending.invalid(why, site), :exit, {:nodedown, node}, [])

      %{result: nil, failure: text} ->
        Ending.raise_as(Ending.failed(text, [], site), :exit, {:timeout, node}, [])

      %{result: result, failure: text} ->
        case Remote.decode(result) do
          {:ok, {value, comparison}} ->
            Comparison.note_from(call.node, comparison)
            Answers.mark_single(value)

          {kind, reason, stack} ->
            Ending.raise_remote(text, site, kind, reason, stack)
        end
    end
  end

  @doc "Polls the condition and returns its first truthy value. Retries if it raises or exits."
  @spec wait_until(function, term, site) :: term
  def wait_until(condition, options, site) do
    send_command(:wait_until, %{}, site)
    timeout = parse_timeout(options, site) || :persistent_term.get(__MODULE__)
    outer = Process.put(@deadline_key, now() + timeout)

    try do
      held(poll(condition, timeout, site), site.line)
    after
      Process.put(@deadline_key, outer)
    end
  end

  # Only an attempt that began after the deadline can fail the wait, however slow the machine is.
  defp poll(condition, timeout, site) do
    last? = now() >= Process.get(@deadline_key)

    case try_condition(condition, site) do
      {:ok, value} ->
        value

      {:unmet, details} when last? ->
        text = "`#{site.text}` is not true within #{timeout / 1000} s"
        advice = "If it takes longer by design, give `wait_until` a `timeout:`."
        ending = Ending.failed(text, details ++ [advice], site)
        Ending.raise_as(ending, :error, RuntimeError.exception(text), [])

      {:unmet, _details} ->
        Process.sleep(@poll_ms)
        poll(condition, timeout, site)
    end
  end

  defp try_condition(condition, site) do
    Comparison.forget()
    value = Remote.evaluate(condition)

    if Answers.truthy?(value),
      do: {:ok, value},
      else: {:unmet, Comparison.lines(site.text) ++ ["last value: #{inspect(value)}"]}
  catch
    kind, reason ->
      case Ending.describe(kind, reason, __STACKTRACE__) do
        %{outcome: :failed, text: text, details: details} ->
          {:unmet, ["last attempt: #{text}" | details]}

        %{outcome: :invalid} ->
          # Retry errors in the script itself, since `hd(leaders)` may succeed later. Re-raise
          # them after the deadline.
          if Ending.recorded_ending(reason) || now() >= Process.get(@deadline_key),
            do: :erlang.raise(kind, reason, __STACKTRACE__),
            else: {:unmet, []}
      end
  end

  @doc """
  Rejects a condition that calls user modules in the script's VM, where no application runs.
  """
  @spec require_node([module], site) :: nil
  def require_node(modules, site) do
    if :persistent_term.get(__MODULE__, nil) && Enum.any?(modules, &Places.user_module?/1),
      do:
        abort_invalid_step(
          "`#{site.text}` runs on no node. Put the call inside `on(:a, …)`.",
          site
        )
  end

  @doc "Reports to the CLI that the assertion at this line passed, and returns its value."
  @spec held(value, pos_integer) :: value when value: term
  def held(value, line) do
    Control.emit(:script_asserted, line)
    value
  end

  defp inject_fault(name, fields, site) do
    send_command(name, fields, site)
    :ok
  end

  defp send_command(name, fields, site) do
    unless :persistent_term.get(__MODULE__, nil) ||
             (name in @query_steps and Remote.inside_on?()),
           do:
             abort_invalid_step(
               "`#{name}` works only in `steps`, and not inside `on`. Move it.",
               site
             )

    command = fields |> Map.merge(site) |> Map.put(:step, name)
    Control.emit(:script_command, %{from: Remote.encode(self()), command: command})

    receive do
      {__MODULE__, %{value: value}} -> value
    end
  end

  defp parse_options(step, options, site) do
    case Options.read(step, options) do
      {:ok, fields} -> fields
      {:error, text} -> abort_invalid_step(text, site)
    end
  end

  defp parse_node_names(nodes, site) when is_list(nodes),
    do: Enum.map(nodes, &parse_node_name(&1, site))

  defp parse_node_names(%MapSet{} = nodes, site), do: parse_node_names(Enum.sort(nodes), site)
  defp parse_node_names(node, site), do: [parse_node_name(node, site)]

  defp parse_node_name(node, _site) when is_binary(node), do: node
  defp parse_node_name(node, _site) when is_atom(node) and node != nil, do: Atom.to_string(node)

  defp parse_node_name(other, site),
    do:
      abort_invalid_step(
        "expected a node such as :a, got #{Text.shorten(Text.value(other))}.",
        site
      )

  defp parse_timeout([], _site), do: nil

  defp parse_timeout([{key, value}], site) when key in [:timeout, :within],
    do: parse_timeout(value, site)

  defp parse_timeout(options, site) when is_list(options),
    do: abort_invalid_step("expected the option `timeout:`, got #{inspect(options)}.", site)

  defp parse_timeout(value, site) do
    with ms when ms <= 0 <- parse_duration(value, site),
         do: abort_invalid_step("a timeout must be positive, not #{inspect(value)}.", site)
  end

  defp parse_duration(value, site) do
    Syntax.milliseconds(value) ||
      abort_invalid_step(
        ~s(expected milliseconds or a duration such as "30s", got #{inspect(value)}.),
        site
      )
  end

  # The CLI aborts the script on this event, so a `rescue` cannot hide an invalid step.
  @spec abort_invalid_step(String.t(), site) :: no_return
  defp abort_invalid_step(text, site) do
    Control.emit(:script_refused, Ending.invalid(text, site))
    raise ArgumentError, text
  end

  defp now, do: System.monotonic_time(:millisecond)
end
