defmodule Netsplit.Record.State do
  @moduledoc "Saves what a call starts from: the rows that its test sees, and the application environment."

  alias Netsplit.Record.{Arguments, Log}

  @quiet [log: false, telemetry_event: nil]

  @spec init([map], pos_integer) :: :ok
  def init(scratches, max_bytes) do
    queries =
      for %{id: id, repos: repos, snapshotQuery: sql} <- scratches,
          do: {id, Enum.map(repos, &Module.concat([&1])), sql}

    baseline = Map.new(Netsplit.Node.project().applications, &{&1, Application.get_all_env(&1)})
    :persistent_term.put(__MODULE__, %{queries: queries, baseline: baseline, max: max_bytes})
  end

  @doc "Returns the names of the files, or why the state cannot be saved. `used` is the call's Repo."
  @spec save(module) :: map
  def save(used) do
    %{queries: queries, baseline: baseline, max: max} = :persistent_term.get(__MODULE__)
    parts = for {id, repos, sql} <- queries, do: {id, read(repos, used, sql)}
    size = parts |> Enum.map(&byte_size(elem(&1, 1) || "")) |> Enum.sum()

    if size > max do
      %{skipped: "too-many-rows"}
    else
      snapshot = for {id, text} <- parts, text, into: %{}, do: {id, Log.store(text)}

      %{snapshot: snapshot, size: size, time: System.os_time(:millisecond)}
      |> Map.merge(environment(baseline))
    end
  catch
    _, _ -> %{skipped: "unreadable-state"}
  end

  defp read([first | _] = repos, used, sql) do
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
    %{rows: [[text]]} = repo.query!(sql, [], [cache_statement: "netsplit_snapshot"] ++ @quiet)
    text
  end

  # Tests switch features on. Only what differs from the configuration is kept.
  defp environment(baseline) do
    changes =
      for {application, before} <- baseline,
          changed = Application.get_all_env(application) -- before,
          changed = Enum.filter(changed, &Arguments.portable?/1),
          changed != [],
          do: {application, Enum.sort(changed)}

    text = Arguments.source(changes)
    %{environment: Log.store(:erlang.term_to_binary(changes)), environmentText: text}
  end
end
