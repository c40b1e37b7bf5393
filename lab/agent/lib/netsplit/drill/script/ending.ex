defmodule Netsplit.Drill.Script.Ending do
  @moduledoc """
  Determines a script's outcome: `:finished`, `:failed` if the application did not do what the
  script expects, or `:invalid` if the script itself is at fault.
  """

  alias Netsplit.{Control, Source}
  alias Netsplit.Drill.{Script, Text}

  @type t :: %{required(:outcome) => :finished | :failed | :invalid, optional(atom) => term}
  @type kind :: :error | :exit | :throw

  @doc "Creates the tables that the processes of a script share."
  @spec start() :: atom
  def start do
    Script.Answers.start()
    Script.Outside.start()
    :ets.new(__MODULE__, [:named_table, :public])
  end

  @spec run_script(function) :: t
  def run_script(script) do
    # Trap exits, so that the script survives a task whose node is killed during a call.
    Process.flag(:trap_exit, true)
    script.()
    {:messages, messages} = Process.info(self(), :messages)
    tasks = for {:EXIT, _, reason} <- messages, crash?(reason), do: describe(:exit, reason, [])
    List.first(tasks, %{outcome: :finished})
  catch
    kind, reason -> describe(kind, reason, __STACKTRACE__)
  end

  # Whether a task died of an exception, such as a failed assertion, which must be reported. Plain
  # exits are left to the script.
  defp crash?(reason), do: match?({_error, [{_, _, _, _} | _]}, reason)

  @spec failed(String.t(), [String.t()], map) :: t
  def failed(text, details, site),
    do: %{outcome: :failed, text: text, details: details, line: site.line}

  @spec invalid(String.t(), map) :: t
  def invalid(text, site), do: %{outcome: :invalid, text: text, line: site.line}

  @doc """
  Raises `reason` unchanged, so that a script can catch it. Records `ending` as the outcome to
  report if the error goes uncaught.
  """
  @spec raise_as(t, kind, term, Exception.stacktrace()) :: no_return
  def raise_as(ending, kind, reason, stack) do
    :ets.insert(__MODULE__, {reason, ending})
    :erlang.raise(kind, reason, stack ++ [{__MODULE__, :raise_as, 4, []}])
  end

  @doc """
  Ends the script without a verdict, because the code at `site` checks nothing. The CLI is told at
  once, so that a `rescue` cannot hide it. Code in a function is reported at the step that called it.
  """
  @spec refuse(String.t(), keyword) :: no_return
  def refuse(reason, site) do
    {:current_stacktrace, stack} = Process.info(self(), :current_stacktrace)
    steps = Enum.filter(stack, fn {_, name, _, _} -> Atom.to_string(name) =~ "__drill__" end)
    line = (site[:in_function] && script_line(steps)) || site[:line]
    where = if line != site[:line], do: " in line #{site[:line]}"
    ending = invalid("`#{site[:text]}`#{where} #{reason}", %{line: line})
    Control.emit(:script_refused, ending)
    error = ArgumentError.exception(ending.text)
    if Script.Outside.here?(), do: raise_as(ending, :error, error, []), else: raise(error)
  end

  @doc "Raises what the expression of an `on` raised on its node."
  @spec raise_remote(String.t(), Script.site(), kind, term, Exception.stacktrace()) :: no_return
  def raise_remote(text, site, kind, reason, stack) do
    ending =
      if is_struct(reason, ExUnit.AssertionError),
        do: failed_assertion(reason, %{line: script_line(stack) || site.line}),
        else: failed(text, [], site)

    raise_as(ending, kind, reason, stack)
  end

  @spec recorded_ending(term) :: t | nil
  def recorded_ending(reason) do
    case :ets.lookup(__MODULE__, reason) do
      [{_, ending}] -> ending
      [] -> nil
    end
  end

  @spec describe(kind, term, Exception.stacktrace()) :: t
  def describe(kind, reason, stack),
    do: recorded_ending(reason) || classify(kind, reason, stack, %{line: script_line(stack)})

  defp classify(:exit, {reason, {module, _, _}}, stack, _site)
       when module in [Task, Task.Supervised] and reason != :timeout,
       do: describe(:exit, reason, stack)

  defp classify(:exit, {reason, [{_, _, _, _} | _] = inner}, stack, _site),
    do: describe(:error, reason, inner ++ stack)

  defp classify(:error, %ExUnit.AssertionError{} = error, _, site),
    do: failed_assertion(error, site)

  defp classify(:error, {:badmatch, value} = reason, [{module, _, _, _} | _] = stack, site) do
    text = Text.shown(value)

    if in_file?(module),
      do: failed("the pattern does not match #{text}", ["right: #{text}"], site),
      else: faulty_script(:error, reason, stack, site)
  end

  # The script gave up with `raise "…"`.
  defp classify(:error, %RuntimeError{} = error, [{module, _, _, _} | _] = stack, site) do
    if in_file?(module),
      do: invalid(Text.shorten(error.message), site),
      else: faulty_script(:error, error, stack, site)
  end

  defp classify(kind, reason, stack, site), do: faulty_script(kind, reason, stack, site)

  defp faulty_script(kind, reason, stack, site) do
    advice = "Correct the script; only code inside `on` runs on a node."
    invalid("#{Text.failure(kind, reason, stack)}. #{advice}", site)
  end

  @doc "Adds the values of an assertion's variables to its error, a line each."
  @spec with_variables(Exception.t(), keyword) :: Exception.t()
  def with_variables(error, variables) do
    lines =
      for {name, value} <- variables, !is_function(value), do: "\n#{name} = #{Text.shown(value)}"

    %{error | message: Enum.join([error.message | lines])}
  end

  defp failed_assertion(error, site) do
    absent = ExUnit.AssertionError.no_value()
    [summary | more] = error.message |> to_string() |> String.split("\n")

    code =
      if error.expr != absent,
        do: "`#{Text.one_line(Macro.to_string(Script.Watch.written(error.expr)))}`"

    # In a match, `left` is the syntax tree of the pattern.
    left = if is_atom(error.context), do: error.left, else: absent
    arguments = if is_list(error.args), do: Enum.map(error.args, &{:argument, &1}), else: []

    values =
      for {name, value} <- [left: left, right: error.right] ++ arguments,
          value != absent,
          do: "#{name}: #{Text.shown(value)}"

    lines = for line <- [summary | values] ++ more, line != "", do: Text.shorten(line)
    failed(code || Text.shorten(summary), lines, site)
  end

  defp in_file?(module),
    do: module == Netsplit.Drill.Expressions or Source.Modules.from_file?(module)

  defp script_line(stack) do
    Enum.find_value(stack, fn
      {module, _, _, location} -> in_file?(module) && location[:line]
      _other -> nil
    end)
  end
end
