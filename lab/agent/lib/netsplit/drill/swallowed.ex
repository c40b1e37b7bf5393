defmodule Netsplit.Drill.Swallowed do
  @moduledoc """
  Reports errors during a deploy that crash no process: an Oban job that raises, and a remote call
  that raises on this node, whose caller may ignore the result.
  """

  alias Netsplit.Drill.{Outline, Places, Reports}

  @spec start() :: :ok
  def start do
    :persistent_term.put(__MODULE__, true)
    Netsplit.Patch.replace(:erpc, [execute_call: 4], {__MODULE__, :remote_call})
  end

  @spec enabled?() :: boolean
  def enabled?, do: :persistent_term.get(__MODULE__, false)

  @doc """
  Attaches the handler for failed Oban jobs. Called at each look, because telemetry only starts
  with the application.
  """
  @spec attach() :: term
  def attach do
    if enabled?() && Process.whereis(:telemetry_handler_table),
      do:
        apply(:telemetry, :attach, [__MODULE__, [:oban, :job, :exception], &__MODULE__.job/4, nil])
  catch
    :exit, _stopping -> :ok
  end

  @doc false
  @spec job([atom], map, map, nil) :: :ok
  def job(_event, _measurements, meta, nil) do
    error = {:error, meta[:reason] || meta[:error], meta[:stacktrace] || []}
    Reports.report_failure(:job, Module.concat([meta.worker]), error)
  end

  @doc """
  Reports a remote call to an undefined function, on the calling node. Skips it if every calling
  module mentions that error, and so presumably has a fallback.
  """
  @spec missing(tuple) :: term
  def missing({module, name, _, _} = frame) do
    key = {__MODULE__, module, name}

    callers =
      :persistent_term.get(key, nil) ||
        tap(find_call_sites(module, name), &:persistent_term.put(key, &1))

    case Enum.sort(callers) do
      [] ->
        Reports.report_failure(:call, module, {:error, :undef, [frame]})

      [{false, caller} | _] ->
        Reports.report_failure(:call, elem(caller, 0), {:error, :undef, [frame, caller]})

      _all_expect_it ->
        :ok
    end
  end

  defp find_call_sites(module, name) do
    for caller <- Netsplit.Node.modules(),
        Places.user_module?(caller),
        %{facts: facts, source: file} = Outline.read(to_string(:code.which(caller))),
        {{:atom, ^name}, line} <- facts,
        {{:atom, module}, line} in facts do
      expects? =
        Enum.any?([:undef, UndefinedFunctionError], &List.keymember?(facts, {:atom, &1}, 0))

      {expects?, {caller, name, 0, file: to_charlist(file), line: line}}
    end
  end

  # Wraps `:erpc.execute_call/4`, which delivers its reply as the exit reason.
  @doc false
  @spec remote_call(atom, list, function) :: term
  def remote_call(_name, [reference, module, name, _] = arguments, original) do
    apply(original, arguments)
  catch
    :exit, {_, :error, :undef, [{^module, ^name, _, _} = frame | _]} = reply ->
      :erpc.cast(node(reference), __MODULE__, :missing, [frame])
      exit(reply)

    :exit, {_, :error, reason, stack} = reply ->
      Reports.report_failure(:call, module, {:error, reason, stack})
      exit(reply)
  end
end
