defmodule Netsplit.Drill.Blame do
  @moduledoc """
  Finds the child that made a supervisor or an application exit. The exit itself says only
  `:shutdown`, so this follows the reports before it down the tree.
  """

  alias Netsplit.Drill.Places

  @type culprit :: {module, Places.place() | nil}
  @type t :: %{ended: [{pid, atom, culprit}], applications: %{atom => culprit}}

  @remembered 100

  @spec new() :: t
  def new, do: %{ended: [], applications: %{}}

  @spec crashed(t, pid, module, Places.place() | nil) :: t
  def crashed(blame, pid, module, place), do: remember(blame, {pid, :crash, {module, place}})

  @doc """
  Returns the culprit for the report of a supervisor that gave up or could not start a child.
  """
  @spec child_failed(t, pid, {:ok, atom} | :undefined, map) :: {culprit, t}
  def child_failed(blame, supervisor, application, %{offender: offender} = report) do
    application = with {:ok, name} <- application, do: name
    child = child(offender)

    culprit =
      case {report.reason, List.keyfind(blame.ended, pid(offender[:pid]), 0)} do
        {{:shutdown, {:failed_to_start_child, _, _}}, _} ->
          deeper(blame.applications[application], child)

        {_, {_, :supervisor, culprit}} ->
          deeper(culprit, child)

        {_, {_, :crash, {_, place}}} ->
          at_line(child, place)

        {reason, nil} ->
          at_line(child, frame(reason))
      end

    blame = put_in(blame.applications[application], culprit)
    {culprit, remember(blame, {supervisor, :supervisor, culprit})}
  end

  @doc """
  Returns an exited child as a culprit, or nil if its exit was already logged. A child terminated
  by a link or a kill logs nothing.
  """
  @spec unreported(t, keyword) :: culprit | nil
  def unreported(blame, offender),
    do: if(not List.keymember?(blame.ended, pid(offender[:pid]), 0), do: child(offender))

  @spec application(t, atom, term) :: Places.place() | nil
  def application(blame, application, reason) do
    by_child? = reason == :shutdown or find(reason, &(&1 == :failed_to_start_child))

    case blame.applications do
      %{^application => {_, %{} = place}} when by_child? -> place
      _ -> frame(reason) || Places.module(own_module(cause(reason)))
    end
  end

  @doc "The first of the user's modules anywhere in a term."
  @spec own_module(term) :: module | nil
  def own_module(term), do: find(term, &if(is_atom(&1) and Places.own?(&1), do: &1))

  defp cause({reason, {_module, :start, _arguments}}), do: reason
  defp cause(reason), do: reason

  # A library's child may wrap one of the user's, as `{Highlander, Worker}` does.
  defp child(offender) do
    {module, _, arguments} = offender[:mfargs] || offender[:mfa]

    case own_module([module, offender[:id], arguments]) do
      nil -> {module, Places.child(offender[:id]) || Places.child(module)}
      own -> {own, Places.module(own)}
    end
  end

  defp pid({:restarting, pid}), do: pid
  defp pid(pid), do: pid

  defp deeper({_, %{}} = culprit, _child), do: culprit
  defp deeper(_unknown, child), do: child

  # Prefer the failing line to the child's own location, if both are in the same file.
  defp at_line({module, %{path: path}}, %{path: path} = place), do: {module, place}
  defp at_line({module, nil}, place), do: {module, place}
  defp at_line(child, _elsewhere), do: child

  defp frame(term), do: find(term, &Places.frame([&1]))

  defp find(term, pick), do: pick.(term) || find_inside(term, pick)

  defp find_inside([head | tail], pick), do: find(head, pick) || find(tail, pick)
  defp find_inside(tuple, pick) when is_tuple(tuple), do: find(Tuple.to_list(tuple), pick)
  defp find_inside(map, pick) when is_map(map), do: find(Map.values(map), pick)
  defp find_inside(_leaf, _pick), do: nil

  defp remember(blame, entry), do: %{blame | ended: Enum.take([entry | blame.ended], @remembered)}
end
