defmodule Netsplit.Record.Calls do
  @moduledoc """
  What the wrapped functions call. Follows the outermost call of the application in each test, and
  logs it if it writes or is refused.

  Calls in servers and tasks are not recorded: a server runs one at a time, so a race between two
  of its calls could not happen.
  """

  alias Netsplit.Record.{Arguments, Check, Log, Modules, State}
  alias Netsplit.Replay.Checked

  @key :netsplit_recorded_call
  @connections [Plug.Conn, Phoenix.LiveView.Socket, Phoenix.Socket, Absinthe.Resolution]
  @max_statements 200

  @doc "Wraps a public function of the application."
  @spec application(atom, list, function) :: term
  def application(name, args, body) do
    module = module_of(body)

    case Process.get(@key) do
      nil ->
        test = if not Enum.any?(args, &connection?/1), do: test_process()
        if test, do: outermost(test, {module, name}, args, body), else: apply(body, args)

      %{} = call ->
        Process.put(@key, %{call | stack: [{module, name} | call.stack]})

        try do
          apply(body, args)
        after
          update(&%{&1 | stack: call.stack})
        end

      :suspended ->
        apply(body, args)
    end
  end

  defp module_of(body), do: elem(Function.info(body, :module), 1)

  defp connection?(%struct{}), do: struct in @connections
  defp connection?(_), do: false

  # A test's own process has no initial call. LiveViews and channels name the test as a caller.
  defp test_process do
    case Process.get(:"$initial_call") do
      nil -> if not starting?(), do: self()
      {_, name, 3} when name in [:mount, :join] -> List.last(Process.get(:"$callers", []))
      _ -> nil
    end
  end

  # The application's start/2 and the test helper run once, before any test.
  defp starting? do
    [initial_call: {module, _, _}, registered_name: name] =
      Process.info(self(), [:initial_call, :registered_name])

    module == :application_master or name == Mix.Tasks.Netsplit.Test
  end

  defp outermost(test, function, args, body) do
    call = %{
      test: test,
      function: function,
      args: args,
      stack: [function],
      state: nil,
      check: nil
    }

    Process.put(@key, Map.merge(call, %{repo: nil, statements: [], count: 0, writers: []}))

    try do
      apply(body, args)
    else
      result ->
        call = Process.get(@key)
        finish(call, refusal(result))
        Check.note(call, result)
        result
    after
      Process.delete(@key)
    end
  end

  defp refusal(:error), do: "error"
  defp refusal({:error, reason}) when is_atom(reason), do: inspect(reason)
  defp refusal(result) when elem(result, 0) == :error, do: "error"
  defp refusal(_), do: nil

  @doc "Wraps the functions of a Repo. Reading changes nothing, so the state is saved only before a write."
  @spec repo(atom, list, function) :: term
  def repo(name, args, body) do
    with %{state: nil} = call <- Process.get(@key) do
      call = %{call | repo: module_of(body)}
      Process.put(@key, if(Modules.may_write?(name), do: save(call), else: call))
    end

    apply(body, args)
  end

  defp save(%{state: nil} = call) do
    Process.put(@key, :suspended)
    detach = &%{&1 | args: Arguments.detach(&1.args, call.repo)}
    check = Check.before(call.function)
    %{detach.(call) | state: State.save(call.repo), check: check && detach.(check)}
  end

  defp save(call), do: call

  @doc "Wraps `DBConnection.Holder.handle/4`, through which every statement passes."
  @spec statement(atom, list, function) :: term
  def statement(_, [_, callback, parameters | _] = args, body) do
    reply = apply(body, args)

    if sql = Netsplit.Changes.sql(callback, parameters) do
      {tables, reply} = Netsplit.Changes.take(reply, sql)

      if tables || callback == :handle_execute,
        do: update(&add_statement(&1, Log.statement(sql), tables != nil))

      reply
    else
      reply
    end
  end

  defp add_statement(call, id, wrote?) do
    writers = if wrote?, do: Enum.uniq(call.stack ++ call.writers), else: call.writers
    more = if call.count < @max_statements, do: [%{id: id, wrote: wrote?}], else: []
    # A write that went around the Repo came before the state could be saved.
    state = if wrote?, do: call.state || %{skipped: "unreadable-state"}, else: call.state
    statements = more ++ call.statements
    %{call | statements: statements, count: call.count + 1, writers: writers, state: state}
  end

  defp update(fun), do: with(%{} = call <- Process.get(@key), do: Process.put(@key, fun.(call)))

  defp finish(%{writers: writers, repo: repo} = call, refusal)
       when writers != [] or (refusal != nil and repo != nil) do
    %{function: {module, name}, args: args} = call = save(call)
    check = call.check || %{statements: [], count: 0}

    entry = %{
      test: inspect(call.test),
      place: place_in_test(call.test),
      module: inspect(module),
      function: Atom.to_string(name),
      arity: length(args),
      refusal: refusal,
      statements: Enum.reverse(call.statements ++ check.statements),
      statementCount: call.count + check.count,
      writers: for({m, f} <- call.writers, do: "#{inspect(m)}.#{f}")
    }

    Log.call(module, entry |> Map.merge(arguments(args, call.check)) |> Map.merge(call.state))
  end

  defp finish(_call, _refusal), do: :ok

  defp place_in_test(test) do
    with {_, stack} <- Process.info(test, :current_stacktrace) do
      Enum.find_value(stack, fn {_, _, _, at} ->
        file = to_string(at[:file])

        if String.ends_with?(file, "_test.exs"),
          do: %{path: Netsplit.Files.real(Path.expand(file)), line: at[:line]}
      end)
    end
  end

  defp arguments(args, check) do
    all = [args, check[:args]]

    cond do
      not Arguments.portable?(all) ->
        %{skipped: "process-argument"}

      # The nodes do not have the version of the module that is wrapped for recording.
      Enum.any?(Arguments.closures(all), &Netsplit.Patch.wrapped?(module_of(&1))) ->
        %{skipped: "closure-argument"}

      true ->
        %{
          arguments: Log.store(:erlang.term_to_binary(checked(args, check))),
          identifiers: Arguments.identifiers(all),
          argumentsText: Arguments.source(args),
          check: check && describe(check)
        }
    end
  end

  defp checked(args, nil), do: args

  defp checked(args, %{function: {module, name}} = check),
    do: %Checked{check: {module, name, check.args}, empty: check.result, arguments: args}

  defp describe(%{function: {module, name}, args: args, result: result}) do
    %{
      name: "#{inspect(module)}.#{name}",
      arity: length(args),
      argumentsText: Arguments.source(args),
      result: inspect(result)
    }
  end
end
