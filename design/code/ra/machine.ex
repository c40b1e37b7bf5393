defmodule MyApp.Thing.Machine do
  @moduledoc """
  Applies the commands of `MyApp.Thing` on each member of a Raft group, and deduplicates them: for
  an hour, a retried command gets its first reply, even if it raised. A different command with the
  same id is rejected with `{:error, :id_reused}`. A command that is safe to repeat can use the id
  `{Machine, :repeatable, unique}`, for which only the reply to a retry is remembered.

  Members run different code during a deploy, and a restart replays the log through new code. So
  the leader tries each command first, and logs it with its outcome:

    * If it raised or changed nothing there, no member ever runs it.
    * Otherwise every member must apply it. One whose code cannot is *behind*: it keeps that command
      and all later ones, logs an error, and answers nothing until it gets code that can.

  Members do not compare their data. To change what a command writes, add a new command.
  """

  @behaviour :ra_machine

  require Logger

  # Each reply, even a refusal, keeps about 230 bytes on every member for up to twice this time,
  # and more if it or its id is long. Only a later command frees the memory. Snapshots and garbage
  # collection copy it all while commands wait. So keep to 200 remembered commands a second on each
  # node, with 3 GB of memory for them, or lower this time in proportion.
  @remembered :timer.hours(1)

  # Before its first restart, `:ra` skips a snapshot within 4,096 commands of the last.
  @snapshot_every 4_099

  # The format of the log: version 0 has no outcomes. A new command needs no new version.
  @impl true
  def version, do: 1

  @impl true
  def which_module(_version), do: __MODULE__

  @impl true
  def init(_config), do: %{data: MyApp.Thing.new(), recent: %{}, older: %{}, since: 0}

  @impl true
  def apply(_meta, {:machine_version, 0, _new}, state),
    do: {Map.merge(state, %{backlog: :queue.new(), last: nil, stale: nil}), :ok}

  # An outcome holds only directly after the entry that the leader tried before it.
  def apply(
        meta,
        {:tried, last, position, request, {_kind, reply} = outcome},
        %{last: last} = state
      ),
      do: commit(meta, enqueue(state, position, request, outcome), {:ok, reply})

  def apply(_meta, {:tried, _last, {series, _count}, _request, _outcome}, state),
    do: {%{state | stale: series}, :stale}

  # A command in the format of version 0.
  def apply(%{index: index, system_time: now} = meta, {:once, id, command}, state) do
    state = catch_up(state)

    if behind?(state) do
      commit(meta, enqueue(state, index, {id, command, now}, :untried), {:error, :unknown})
    else
      {{_kind, reply}, state} = run({id, command, now}, state)
      commit(meta, Map.replace(state, :last, index), reply)
    end
  end

  # An unmatched entry would crash every member. Raise `version/0` if you add a clause above.
  def apply(_meta, _unknown, state), do: {state, {:error, :unknown_command}}

  # Lets `:ra` take a snapshot and truncate the log. After a restart, it takes one for every
  # `:release_cursor`, whatever its own interval.
  defp commit(%{index: index}, state, reply) do
    due? = rem(index, @snapshot_every) == 0 and rem(index, snapshot_interval(state)) == 0
    {state, reply, if(due?, do: {:release_cursor, index, state}, else: [])}
  end

  # A snapshot copies the whole state, so a large one gets a command for each 8 to 16 entries.
  # A power of two stays the same while they grow.
  defp snapshot_interval(state),
    do: Bitwise.bsl(@snapshot_every, trunc(:math.log2(max(entries(state) / 32_768, 1))))

  defp entries(map) when map_size(map) > 32, do: map_size(map)
  defp entries(%{} = map), do: map |> Map.values() |> Enum.map(&entries/1) |> Enum.sum()
  defp entries(_other), do: 1

  defp enqueue(state, position, request, outcome),
    do: catch_up(%{state | last: position, backlog: :queue.in({request, outcome}, state.backlog)})

  defp behind?(state), do: is_map_key(state, :backlog) and not :queue.is_empty(state.backlog)

  defp catch_up(state) do
    with true <- behind?(state),
         {{:value, {request, outcome}}, rest} = :queue.out(state.backlog),
         {_outcome, next} <- follow(request, outcome, state) do
      catch_up(%{next | backlog: rest})
    else
      _done_or_behind -> state
    end
  end

  defp follow(request, :untried, state), do: run(request, state)
  defp follow(_request, {:raised, _reply} = outcome, state), do: {outcome, state}

  defp follow(request, {:unchanged, reply}, state),
    do: run(request, state, fn _command, _now, data -> {data, reply} end)

  defp follow({id, _command, _now} = request, _changed, state) do
    # The id was new to the leader, whose `@remembered` may differ.
    state = %{state | recent: Map.delete(state.recent, id), older: Map.delete(state.older, id)}
    with {{kind, _reply}, _state} when kind != :changed <- run(request, state), do: :behind
  end

  defp run({id, command, now}, state, change \\ &change/3) do
    once(id, command, forget(state, now), &change.(command, now, &1))
  catch
    :error, :function_clause -> {{:raised, {:error, :unknown_command}}, state}
    kind, reason -> {{:raised, {:error, {:invalid_command, failure(kind, reason)}}}, state}
  end

  defp once({__MODULE__, :repeatable, _unique}, _command, state, change),
    do: attempt(state, change)

  defp once(id, command, state, change) do
    hash = :erlang.phash2(command, 4_294_967_296)
    # `:fr` and `:gb` share a hash. Old snapshots have no digests, and old members read none.
    digest = :erlang.md5(:erlang.term_to_binary(command, [:deterministic, minor_version: 2]))
    known = state.recent[{__MODULE__, id}] || state.older[{__MODULE__, id}]

    case state.recent[id] || state.older[id] do
      {^hash, reply} when known in [digest, nil] ->
        {{:unchanged, reply}, state}

      {_other_hash, _reply} ->
        {{:unchanged, {:error, :id_reused}}, state}

      nil ->
        {{_kind, reply} = outcome, next} = attempt(state, change)
        recent = Map.merge(state.recent, %{id => {hash, reply}, {__MODULE__, id} => digest})
        {outcome, %{next | recent: recent}}
    end
  end

  defp attempt(state, change) do
    {data, reply} = change.(state.data)
    {{if(data === state.data, do: :unchanged, else: :changed), reply}, %{state | data: data}}
  end

  defp change(command, now, data) do
    MyApp.Thing.change(command, now, data)
  end

  defp checked_change(command, now, data) do
    with {tag, _value} when tag in [:ok, :error] <- change(command, now, data),
         do: raise(ArgumentError, "change/3 must return {state, reply}")
  end

  defp failure(:error, reason), do: Exception.normalize(:error, reason).__struct__
  defp failure(kind, _reason), do: kind

  # The leader's timestamp is part of the command, so all members expire the same ids.
  defp forget(%{since: since} = state, now) when abs(now - since) > @remembered,
    do: %{state | recent: %{}, older: state.recent, since: now}

  defp forget(state, _now), do: state

  # Not replicated: the leader's draft is the state after the commands that have yet to commit.
  @impl true
  def init_aux(_name), do: nil

  @impl true
  def handle_aux(:leader, _call, {:try, id, command, caller}, draft, log, %{last: _} = state) do
    {position, draft} = continue(draft, state)

    if behind?(draft) do
      {:reply, :behind, nil, log}
    else
      request = {logged_id(id, draft), command, System.os_time(:millisecond)}
      {outcome, next} = decide(request, draft)
      entry = {:tried, draft.last, position, request, outcome}
      {:reply, :ok, %{next | last: position}, log, [{append(), entry, {:notify, 0, caller}}]}
    end
  end

  def handle_aux(_role, {:call, _from}, _request, draft, log, _state),
    do: {:reply, :not_leader, draft, log}

  def handle_aux(role, _cast, event, draft, log, state) do
    if event == :tick and behind?(catch_up(state)) do
      Logger.error(
        "#{inspect(__MODULE__)} cannot apply a command: deploy the code that logged it"
      )
    end

    {:no_reply, if(role == :leader, do: draft), log}
  end

  # `:ra` 3.3 drops an `:append` from `handle_aux/6`, and before 2.16 it has no `:try_append`.
  @spec append() :: :append | :try_append
  defp append, do: if(Application.spec(:ra, :vsn) >= ~c"3", do: :try_append, else: :append)

  # A command that raised is logged as `:unchanged`, which every member remembers under its id. An
  # entry with `:raised`, from an older leader, must still replay without a trace.
  @spec decide({term, term, integer}, map) :: {{:changed | :unchanged, term}, map}
  defp decide(request, draft) do
    with {{:raised, reply}, _draft} <- run(request, draft, &checked_change/3),
         do: follow(request, {:unchanged, reply}, draft)
  end

  # A first try that arrives after its retry counts as a repeat of it. Only the leader decides this,
  # so members with other code apply the same entry.
  defp logged_id({__MODULE__, :repeatable, unique}, state)
       when is_map_key(state.recent, unique) or is_map_key(state.older, unique),
       do: unique

  defp logged_id(id, _state), do: id

  defp continue(%{last: {series, count} = last} = draft, state)
       when last != state.last and series != state.stale,
       do: {{series, count + 1}, draft}

  defp continue(_committed_or_stale, state),
    do: {{:crypto.strong_rand_bytes(12), 0}, catch_up(state)}

  @doc "A query. It runs in the leader's process, so it must be quick."
  def read(function, arguments, state) do
    state = catch_up(state)
    arguments = arguments ++ [state.data]

    if behind?(state) do
      {__MODULE__, :behind}
    else
      Kernel.apply(MyApp.Thing, function, arguments)
    end
  catch
    kind, reason -> {__MODULE__, {:invalid_query, failure(kind, reason)}}
  end
end
