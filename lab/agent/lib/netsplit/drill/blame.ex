defmodule Netsplit.Drill.Blame do
  @moduledoc """
  Finds the child that made a supervisor or an application exit. The exit reason is only
  `:shutdown`, so earlier crash and supervisor reports are used to trace it down the tree.
  """

  alias Netsplit.Drill.Places

  @type culprit :: {module, Places.place() | nil}
  @type t :: %{ended: [{pid, atom, culprit}], applications: %{atom => culprit}}

  @max_exits 100

  @spec new() :: t
  def new, do: %{ended: [], applications: %{}}

  @spec record_crash(t, pid, module, Places.place() | nil) :: t
  def record_crash(blame, pid, module, place),
    do: record_exit(blame, {pid, :crash, {module, place}})

  @doc """
  Returns the culprit for the report of a supervisor that gave up or could not start a child.
  """
  @spec child_failed(t, pid, {:ok, atom} | :undefined, map) :: {culprit, t}
  def child_failed(blame, supervisor, application, %{offender: offender} = report) do
    application = with {:ok, name} <- application, do: name
    child = child_culprit(offender)

    culprit =
      case {report.reason, List.keyfind(blame.ended, child_pid(offender[:pid]), 0)} do
        {{:shutdown, {:failed_to_start_child, _, _}}, _} ->
          prefer_descendant(blame.applications[application], child)

        {_, {_, :supervisor, culprit}} ->
          prefer_descendant(culprit, child)

        {_, {_, :crash, {_, place}}} ->
          refine_place(child, place)

        {reason, nil} ->
          refine_place(child, find_user_frame(reason))
      end

    blame = put_in(blame.applications[application], culprit)
    {culprit, record_exit(blame, {supervisor, :supervisor, culprit})}
  end

  @doc """
  Returns an exited child as a culprit, or nil if its exit was already logged. A child terminated
  by a link or a kill logs nothing.
  """
  @spec unreported_child(t, keyword) :: culprit | nil
  def unreported_child(blame, offender),
    do:
      if(not List.keymember?(blame.ended, child_pid(offender[:pid]), 0),
        do: child_culprit(offender)
      )

  @spec application_exit_place(t, atom, term) :: Places.place() | nil
  def application_exit_place(blame, application, reason) do
    by_child? = reason == :shutdown or deep_find(reason, &(&1 == :failed_to_start_child))

    case blame.applications do
      %{^application => {_, %{} = place}} when by_child? ->
        place

      _ ->
        find_user_frame(reason) ||
          Places.module_location(find_user_module(start_failure_reason(reason)))
    end
  end

  @doc "The first of the user's modules anywhere in a term."
  @spec find_user_module(term) :: module | nil
  def find_user_module(term),
    do: deep_find(term, &if(is_atom(&1) and Places.user_module?(&1), do: &1))

  defp start_failure_reason({reason, {_module, :start, _arguments}}), do: reason
  defp start_failure_reason(reason), do: reason

  # A library's child may wrap one of the user's, as `{Highlander, Worker}` does.
  defp child_culprit(offender) do
    {module, _, arguments} = offender[:mfargs] || offender[:mfa]

    case find_user_module([module, offender[:id], arguments]) do
      nil -> {module, Places.child_location(offender[:id]) || Places.child_location(module)}
      own -> {own, Places.module_location(own)}
    end
  end

  defp child_pid({:restarting, pid}), do: pid
  defp child_pid(pid), do: pid

  defp prefer_descendant({_, %{}} = culprit, _child), do: culprit
  defp prefer_descendant(_unknown, child), do: child

  # Prefer the failing line to the child's own location, if both are in the same file.
  defp refine_place({module, %{path: path}}, %{path: path} = place), do: {module, place}
  defp refine_place({module, nil}, place), do: {module, place}
  defp refine_place(child, _elsewhere), do: child

  defp find_user_frame(term), do: deep_find(term, &Places.user_frame_location([&1]))

  defp deep_find(term, pick), do: pick.(term) || deep_find_in_children(term, pick)

  defp deep_find_in_children([head | tail], pick),
    do: deep_find(head, pick) || deep_find(tail, pick)

  defp deep_find_in_children(tuple, pick) when is_tuple(tuple),
    do: deep_find(Tuple.to_list(tuple), pick)

  defp deep_find_in_children(map, pick) when is_map(map), do: deep_find(Map.values(map), pick)
  defp deep_find_in_children(_leaf, _pick), do: nil

  defp record_exit(blame, entry),
    do: %{blame | ended: Enum.take([entry | blame.ended], @max_exits)}
end
