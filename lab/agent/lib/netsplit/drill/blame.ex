defmodule Netsplit.Drill.Blame do
  @moduledoc """
  Finds the child that made a supervisor or an application exit. The exit itself says only
  `:shutdown`, so this follows the reports before it down the tree.
  """

  alias Netsplit.Drill.Places

  @type culprit :: {module, Places.place() | nil}
  @type t :: %{ended: [{pid, atom, culprit}], applications: %{atom => culprit}}

  @max_exits 100

  @spec new() :: t
  def new, do: %{ended: [], applications: %{}}

  @spec record_crash(t, pid, module, Places.place() | nil) :: t
  def record_crash(blame, pid, module, place), do: remember(blame, {pid, :crash, {module, place}})

  @doc """
  Returns the culprit for the report of a supervisor that gave up or could not start a child.
  """
  @spec child_failed(t, pid, {:ok, atom} | :undefined, map) :: {culprit, t}
  def child_failed(blame, supervisor, application, %{offender: offender} = report) do
    application = with {:ok, name} <- application, do: name
    child = child_culprit(offender)

    culprit =
      case {report.reason, List.keyfind(blame.ended, pid(offender[:pid]), 0)} do
        {{:shutdown, {:failed_to_start_child, _, _}}, _} ->
          prefer_descendant(blame.applications[application], child)

        {_, {_, :supervisor, culprit}} ->
          prefer_descendant(culprit, child)

        {_, {_, :crash, {_, place}}} ->
          refine_place(child, place)

        {reason, nil} ->
          refine_place(child, frame(reason))
      end

    blame = put_in(blame.applications[application], culprit)
    {culprit, remember(blame, {supervisor, :supervisor, culprit})}
  end

  @doc """
  Returns an exited child as a culprit, or nil if its exit was already logged. A child terminated
  by a link or a kill logs nothing.
  """
  @spec unreported_child(t, keyword) :: culprit | nil
  def unreported_child(blame, offender),
    do: if(not List.keymember?(blame.ended, pid(offender[:pid]), 0), do: child_culprit(offender))

  @spec application_exit_place(t, atom, term) :: Places.place() | nil
  def application_exit_place(blame, application, reason) do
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
  defp child_culprit(offender) do
    {module, _, arguments} = offender[:mfargs] || offender[:mfa]

    case own_module([module, offender[:id], arguments]) do
      nil -> {module, Places.child(offender[:id]) || Places.child(module)}
      own -> {own, Places.module(own)}
    end
  end

  defp pid({:restarting, pid}), do: pid
  defp pid(pid), do: pid

  defp prefer_descendant({_, %{}} = culprit, _child), do: culprit
  defp prefer_descendant(_unknown, child), do: child

  # Prefer the failing line to the child's own location, if both are in the same file.
  defp refine_place({module, %{path: path}}, %{path: path} = place), do: {module, place}
  defp refine_place({module, nil}, place), do: {module, place}
  defp refine_place(child, _elsewhere), do: child

  defp frame(term), do: find(term, &Places.frame([&1]))

  defp find(term, pick), do: pick.(term) || find_inside(term, pick)

  defp find_inside([head | tail], pick), do: find(head, pick) || find(tail, pick)
  defp find_inside(tuple, pick) when is_tuple(tuple), do: find(Tuple.to_list(tuple), pick)
  defp find_inside(map, pick) when is_map(map), do: find(Map.values(map), pick)
  defp find_inside(_leaf, _pick), do: nil

  defp remember(blame, entry), do: %{blame | ended: Enum.take([entry | blame.ended], @max_exits)}
end
