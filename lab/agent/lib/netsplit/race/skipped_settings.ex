defmodule Netsplit.Race.SkippedSettings do
  @moduledoc """
  Stops a written race at its first read of a setting that the test helper makes and this node
  lacks. Such a setting often replaces a real provider.

  Unlike `Netsplit.Race.Settings`, it wraps `Application`: it must not raise in OTP's own servers.
  """

  alias Netsplit.{Fence, Patch, TestHelper}
  alias Netsplit.Race.Pause

  @functions [get_env: 3, fetch_env: 2, get_all_env: 1, put_env: 4, put_all_env: 2, delete_env: 3]

  @doc "Watches this schedule, from before its setup. Returns whether the helper has any setting."
  @spec watch(map) :: boolean
  def watch(_) do
    settings = Pause.once(__MODULE__, &install/0)
    Pause.put_in_run(__MODULE__, settings)
    settings != []
  end

  defp install do
    settings = Enum.flat_map(TestHelper.skipped(), &TestHelper.Settings.read/1)

    if settings != [],
      do: Fence.exempt(fn -> Patch.replace(Application, @functions, {__MODULE__, :hook}) end)

    settings
  end

  @doc "The helper's lines that the setup has not made up for."
  @spec places(map) :: [String.t()]
  def places(_) do
    apps = for {{app, _}, _} <- Pause.all_in_run(:setting_made), uniq: true, do: app

    for setting <- settings(),
        pairs = for(app <- List.wrap(setting.app || apps), key <- setting.keys, do: {app, key}),
        not Enum.any?(pairs, fn {app, key} -> made?(setting, app, key) end),
        uniq: true,
        do: setting.place
  end

  @doc "The read at which a call was stopped, if any."
  @spec stopped_read(map) :: %{place: String.t(), app: String.t(), key: String.t()} | nil
  def stopped_read(_), do: Pause.get_in_run(:stopped_read)

  @doc false
  @spec hook(atom, list, function) :: term
  def hook(name, arguments, original) do
    result = apply(original, arguments)

    case {name, arguments} do
      {:put_all_env, [all, _]} -> for {app, env} <- all, {key, _} <- env, do: note(app, key)
      {:get_all_env, [app]} -> for {key, _} <- result, do: check(app, key)
      {_, [app, key | _]} when name in [:put_env, :delete_env] -> note(app, key)
      {_, [app, key | _]} -> check(app, key)
    end

    result
  end

  defp note(app, key), do: Pause.put_in_run({:setting_made, {app, key}}, true)

  defp check(app, key) do
    setting = List.last(Enum.filter(settings(), &(&1.app in [app, nil] and key in &1.keys)))

    if setting != nil and not made?(setting, app, key) and Pause.side() in [:a, :b, :observe] do
      read = %{place: setting.place, app: inspect(app), key: inspect(key)}
      Pause.put_in_run(:stopped_read, read)
      raise "Netsplit stopped this call, because it skipped #{setting.place}."
    end
  end

  defp made?(setting, app, key) do
    Pause.get_in_run({:setting_made, {app, key}}, false) or
      :application.get_env(app, key) == setting.value
  end

  defp settings, do: Pause.get_in_run(__MODULE__, [])
end
