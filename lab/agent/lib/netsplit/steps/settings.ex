defmodule Netsplit.Steps.Settings do
  @moduledoc """
  Copies settings made by tests and `test_helper.exs` to both nodes: the application environment,
  OS environment variables and telemetry handlers. The application's own changes stay on their
  node.
  """

  alias Netsplit.Steps.State

  @node_local_apps [:kernel, :stdlib, :mix, :hex, :logger, :ex_unit]

  @doc "Saves the current settings as the baseline for detecting changes."
  @spec save_baseline() :: true
  def save_baseline, do: State.put(:settings, current())

  @doc "Saves the settings made by `test_helper.exs`, for `restore/0`."
  @spec save_helper_settings() :: true
  def save_helper_settings do
    kept = for {key, _} = change <- changes(), elem(key, 0) != :handler, do: change
    State.put(:kept_settings, kept)
  end

  @doc """
  Reapplies the settings of `test_helper.exs` and the running test on both nodes, after a restart.
  """
  @spec restore() :: true
  def restore do
    changes = State.get(:kept_settings, []) ++ State.get({:test, :settings}, [])
    State.on_both(fn -> apply_changes(changes) end)
    save_baseline()
  end

  @spec synchronize() :: term
  def synchronize do
    with [_ | _] = changes <- changes() do
      State.put({:test, :settings}, State.get({:test, :settings}, []) ++ changes)
      State.on_other(fn -> apply_changes(changes) end)
      save_baseline()
    end
  end

  defp changes do
    {before, now} = {State.get(:settings), current()}

    for key <- Map.keys(Map.merge(before, now)),
        Map.fetch(before, key) != Map.fetch(now, key) and !State.get({:own_setting, key}),
        do: {key, Map.fetch(now, key)}
  end

  defp current do
    env =
      for {{:env, app, _}, _} = entry <- :ets.match_object(:ac_tab, {{:env, :_, :_}, :_}),
          app not in @node_local_apps,
          do: entry

    variables = for entry <- :os.env(), do: {{:variable, elem(entry, 0)}, elem(entry, 1)}

    handlers =
      if :erlang.module_loaded(:telemetry),
        do: State.try_or_default(fn -> telemetry(:list_handlers, [[]]) end, []),
        else: []

    Map.merge(Map.new(env ++ variables), Enum.group_by(handlers, &{:handler, &1.id}))
  end

  defp apply_changes(changes), do: Enum.each(Netsplit.Regexes.localize(changes), &apply_change/1)

  defp apply_change({{:env, app, key}, {:ok, value}}), do: Application.put_env(app, key, value)
  defp apply_change({{:env, app, key}, :error}), do: Application.delete_env(app, key)
  defp apply_change({{:variable, name}, {:ok, value}}), do: :os.putenv(name, value)
  defp apply_change({{:variable, name}, :error}), do: :os.unsetenv(name)
  defp apply_change({{:handler, id}, :error}), do: telemetry(:detach, [id])

  defp apply_change({{:handler, id}, {:ok, [first | _] = all}}),
    do:
      telemetry(:attach_many, [id, Enum.map(all, & &1.event_name), first.function, first.config])

  defp telemetry(function, arguments), do: apply(:telemetry, function, arguments)
end
