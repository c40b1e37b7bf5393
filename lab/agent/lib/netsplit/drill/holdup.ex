defmodule Netsplit.Drill.Holdup do
  @moduledoc """
  Finds what holds up an application's start or stop. It follows the waits from the application's
  callback, through each supervisor, to one child. Other processes are ignored, whatever they wait for.
  """

  alias Netsplit.Drill.{Places, Processes}

  # Where `:supervisor`, `DynamicSupervisor` and its copies wait for the children that they monitor.
  @stopping_functions [:shutdown, :wait_dynamic_children, :wait_children]
  @starting_functions [:sync_start, :sync_start_link, :sync_start_monitor, :sync_wait]

  @spec location(map) :: Places.place() | nil
  def location(_) do
    all = Process.list()

    first_location(
      Enum.filter(all, &in_application_callback?/1) ++ Enum.filter(all, &stopping?/1)
    )
  end

  defp in_application_callback?(pid) do
    info(pid, :initial_call) == {:application_master, :start_it, 4} and
      info(pid, :current_function) != {:application_master, :loop_it, 4}
  end

  defp stopping?(pid) do
    match?({:supervisor, _, _}, recorded(pid, :"$initial_call")) and
      match?({_, name, _} when name in @stopping_functions, info(pid, :current_function))
  end

  # A tail call leaves no frame, and a library's process has none of the user's.
  defp first_location(pids) do
    Enum.find_value(pids, fn pid ->
      module = Processes.initial_call_module(recorded(pid, :"$initial_call"))

      first_location(awaited_children(pid)) ||
        Places.user_frame_location(info(pid, :current_stacktrace) || []) ||
        Places.module_location(module) || Places.child_location(module)
    end)
  end

  defp awaited_children(pid) do
    cond do
      stopping?(pid) -> monitored(pid)
      starting_child?(pid) -> newest_child(pid)
      true -> []
    end
  end

  defp starting_child?(pid),
    do:
      match?({:proc_lib, name, _} when name in @starting_functions, info(pid, :current_function))

  defp monitored(pid) do
    for {:process, child} when node(child) == node() <- info(pid, :monitors) || [], do: child
  end

  # A process starts one child at a time.
  defp newest_child(pid) do
    names = [pid, info(pid, :registered_name)]
    children = for each <- Process.list(), parent(each) in names, do: each
    children |> Enum.sort(:desc) |> Enum.take(1)
  end

  defp parent(pid), do: List.first(recorded(pid, :"$ancestors") || [])

  defp recorded(pid, key),
    do: with({_, value} <- List.keyfind(info(pid, :dictionary) || [], key, 0), do: value)

  defp info(pid, key), do: with({_, value} <- Process.info(pid, key), do: value)
end
