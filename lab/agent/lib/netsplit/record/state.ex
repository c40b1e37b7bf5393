defmodule Netsplit.Record.State do
  @moduledoc """
  Saves a call's initial state: the rows visible to its test, and the application environment.
  """

  alias Netsplit.Record.{Arguments, Fakes, Log}

  @no_logging [log: false, telemetry_event: nil]

  @spec init([map], pos_integer) :: :ok
  def init(scratches, max_bytes) do
    queries =
      for %{id: id, repos: repos, snapshotQuery: sql} <- scratches,
          do: {id, Enum.map(repos, &Module.concat([&1])), sql}

    baseline = Map.new(settings())
    :persistent_term.put(__MODULE__, %{queries: queries, baseline: baseline, max: max_bytes})
    helper = Enum.flat_map(Netsplit.TestHelper.files(), &Netsplit.TestHelper.Settings.read/1)
    :persistent_term.put({__MODULE__, :helper}, helper)
  end

  @doc """
  Saves the state, and returns its content hashes or a `skipped` reason. `used` is the call's
  Repo.
  """
  @spec save(module) :: map
  def save(used) do
    %{queries: queries, baseline: baseline, max: max} = :persistent_term.get(__MODULE__)
    parts = for {id, repos, sql} <- queries, do: {id, read_snapshot(repos, used, sql)}
    size = parts |> Enum.map(&byte_size(elem(&1, 1) || "")) |> Enum.sum()

    if size > max do
      %{skipped: "too-many-rows"}
    else
      snapshot = for {id, text} <- parts, text, into: %{}, do: {id, Log.store_blob(text)}

      %{snapshot: snapshot, size: size, time: System.os_time(:millisecond)}
      |> Map.merge(save_environment(baseline))
    end
  catch
    _, _ -> %{skipped: "unreadable-state"}
  end

  defp read_snapshot([first | _] = repos, used, sql) do
    if used in repos do
      query(used, sql)
    else
      try do
        query(first, sql)
      rescue
        # The test has not checked this Repo out of the sandbox, so it has its initial rows.
        _ -> nil
      end
    end
  end

  defp query(repo, sql) do
    # Postgrex reads the first option, and `Netsplit.Database.SQLite.Driver` the second.
    options = [cache_statement: "netsplit_snapshot", netsplit_snapshot: true] ++ @no_logging
    %{rows: [[text]]} = repo.query!(sql, [], options)
    text
  end

  # Saves the settings that differ from the initial configuration, such as a test's feature flags.
  defp save_environment(baseline) do
    own = Netsplit.Node.project().applications

    {kept, lost} =
      for(
        {{application, key} = name, value} <- Enum.sort(settings()),
        Map.fetch(baseline, name) != {:ok, value},
        application in own or helper_literal?(key, value) or
          (application != :ex_unit and test_double?(value)),
        do: {application, {key, Fakes.without_pids(value)}}
      )
      |> Enum.split_with(&Arguments.portable?/1)

    changes = kept |> Enum.group_by(&elem(&1, 0), &elem(&1, 1)) |> Enum.sort()
    text = Arguments.source(changes)

    # Skip the call if a mock's setting cannot be saved, or the replay might reach the real
    # provider.
    if test_double?(lost),
      do: %{skipped: "process-argument"},
      else: %{environment: Log.store_blob(:erlang.term_to_binary(changes)), environmentText: text}
  end

  # A saved race is stopped if it reads a setting of the test helper that it lacks. A computed
  # value of a library is left out all the same: it may be a secret.
  defp helper_literal?(key, value) do
    helper = :persistent_term.get({__MODULE__, :helper})
    Enum.any?(helper, &(key in &1.keys and &1.value == {:ok, value}))
  end

  # Reads all applications' settings in one table scan. `Application.get_all_env/1` would scan
  # once per application.
  defp settings,
    do: :ets.select(:ac_tab, [{{{:env, :"$1", :"$2"}, :"$3"}, [], [{{{{:"$1", :"$2"}}, :"$3"}}]}])

  # Whether a setting contains a mock, stub or fake. Any `:plug` or `:adapter` option counts, as
  # in `Req.default_options/1`.
  defp test_double?({key, _value}) when key in [:plug, :adapter], do: true

  defp test_double?(name) when is_atom(name),
    do: name == Req.Test or function_exported?(name, :__mock_for__, 0) or Fakes.fake?(name)

  defp test_double?([head | tail]), do: test_double?(head) or test_double?(tail)
  defp test_double?(tuple) when is_tuple(tuple), do: test_double?(Tuple.to_list(tuple))
  defp test_double?(%{} = map), do: test_double?(Map.to_list(map))
  defp test_double?(_leaf), do: false
end
