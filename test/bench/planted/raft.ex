defmodule Raft do
  @moduledoc """
  Raft with fixed members and ReadIndex reads. The log is a list of `{index, term, writes}`,
  newest first.
  """
  use GenServer
  import Store

  @heartbeat_ms 200
  @election_ms 800
  @lease_ms 600

  defstruct [:disk, :timer, :leader, :voted_for, :contact_at] ++
              [term: 0, log: [{0, 0, %{}}], committed: 0, votes: [], progress: %{}, waiting: []]

  @spec start(Application.start_type(), term()) :: GenServer.on_start()
  def start(_type, _args), do: GenServer.start_link(Raft, nil, name: Raft)

  @spec put(integer(), integer()) :: :ok | {:error, atom()}
  def put(key, value), do: on_leader({:write, %{key => value}})

  @spec get(integer()) :: {:ok, integer() | nil} | {:error, atom()}
  def get(key), do: on_leader({:read, key})

  defp on_leader(body) do
    leader = GenServer.call(Raft, :leader) || node()
    with {:ok, [result]} <- request([leader], Raft, body, 1), do: result
  end

  @impl true
  def init(nil) do
    {disk, changes} = recover()
    {:ok, changes |> Enum.reduce(%Raft{disk: disk, contact_at: now()}, &change/2) |> arm()}
  end

  @impl true
  def handle_call(:leader, _from, raft), do: {:reply, raft.leader, raft}

  @impl true
  def handle_info({:timeout, timer, _}, raft) when timer != raft.timer, do: {:noreply, raft}
  def handle_info({:timeout, _, _}, raft) when raft.leader == node(), do: {:noreply, lead(raft)}

  def handle_info({:timeout, _, _}, raft) do
    raft = raft |> enter(raft.term + 1) |> vote(node())
    Enum.each(members(), &rpc(raft, &1, {:request_vote, tip(raft)}))
    {:noreply, raft}
  end

  def handle_info({:request, client, body}, raft) when raft.leader == node() do
    {:noreply, serve(body, client, raft)}
  end

  def handle_info({:request, client, _body}, raft) do
    reply(client, {:error, :not_leader})
    {:noreply, raft}
  end

  def handle_info({:rpc, sender, term, _body}, raft) when term < raft.term do
    {:noreply, rpc(raft, sender, :newer_term)}
  end

  def handle_info({:rpc, sender, term, body}, raft) do
    {:noreply, on_rpc(body, sender, enter(raft, term))}
  end

  defp serve({:write, writes}, client, raft) do
    raft = append(raft, writes)
    if bug?(:early_ack), do: reply(client, :ok)
    lead(%{raft | waiting: [{client, {:write, last_index(raft)}} | raft.waiting]})
  end

  defp serve({:read, key}, client, raft) do
    read = {client, {:read, key, sequence()}}
    if answer(read, raft), do: raft, else: lead(%{raft | waiting: [read | raft.waiting]})
  end

  # Replies to a client if its call is complete, and returns nil otherwise.
  defp answer({client, {:write, index}}, raft) do
    if index <= raft.committed, do: reply(client, :ok)
  end

  defp answer({client, {:read, key, asked}}, raft) do
    [{_, term, _} | _] = applied = through(raft.log, raft.committed)
    leased? = bug?(:wall_lease) and System.os_time(:millisecond) < agreed(raft, :wall) + @lease_ms
    leads? = agreed(raft, :sequence) > asked or leased? or bug?(:leader_read)

    if leads? and (term == raft.term or bug?(:no_barrier)) do
      reply(client, {:ok, Enum.find_value(applied, fn {_, _, writes} -> writes[key] end)})
    end
  end

  defp on_rpc({:request_vote, tip}, candidate, raft) do
    # Without this wait, a lease would be unsafe even on a steady clock.
    free? = now() - raft.contact_at >= @election_ms and raft.voted_for in [nil, candidate]
    complete? = tip >= tip(raft) or bug?(:no_log_check)
    if free? and complete?, do: raft |> vote(candidate) |> rpc(candidate, :granted), else: raft
  end

  defp on_rpc(:granted, voter, %{leader: nil} = raft) do
    raft = %{raft | votes: Enum.uniq([voter | raft.votes])}

    if length(raft.votes) >= majority() do
      start = %{sent: last_index(raft), matched: 0, sequence: 0, wall: 0}
      %{raft | leader: node(), progress: Map.from_keys(members(), start)} |> append(%{}) |> lead()
    else
      raft
    end
  end

  defp on_rpc({:append_entries, {index, _, _} = base, entries, committed, echo}, leader, raft) do
    raft = arm(%{raft | leader: leader, contact_at: now()})
    {matched, _, _} = newest = List.first(entries, base)

    if holds?(raft, base) do
      raft = if holds?(raft, newest), do: raft, else: record(raft, {:splice, index, entries})
      raft = %{raft | committed: max(raft.committed, min(committed, matched))}
      rpc(raft, leader, {:progress, Map.put(echo, :matched, matched)})
    else
      rpc(raft, leader, {:progress, %{sent: min(last_index(raft), div(index, 2))}})
    end
  end

  defp on_rpc({:progress, news}, member, raft) when raft.leader == node() do
    raft = update_in(raft.progress[member], &Map.merge(&1, news))
    [{index, term, _} | _] = through(raft.log, agreed(raft, :matched))
    raft = if term == raft.term, do: %{raft | committed: max(index, raft.committed)}, else: raft
    %{raft | waiting: Enum.reject(raft.waiting, &answer(&1, raft))}
  end

  defp on_rpc(_body, _sender, raft), do: raft

  # The leader also sends to itself, and so counts towards a majority like any member.
  defp lead(raft) do
    echo = %{sequence: sequence(), wall: System.os_time(:millisecond)}

    for {member, %{sent: sent}} <- raft.progress, reduce: arm(raft) do
      raft ->
        {entries, [base | _]} = Enum.split_while(raft.log, &(elem(&1, 0) > sent))
        rpc(raft, member, {:append_entries, base, entries, raft.committed, echo})
        put_in(raft.progress[member].sent, last_index(raft))
    end
  end

  # The highest value that a majority has reached.
  defp agreed(raft, field) do
    values = for {_member, progress} <- raft.progress, do: progress[field]
    values |> Enum.sort() |> Enum.at(-majority())
  end

  defp enter(%{term: term} = raft, term), do: raft

  defp enter(raft, term) do
    follower = record(%{raft | leader: nil, votes: [], waiting: []}, {:term, term})
    if raft.leader == node(), do: arm(follower), else: follower
  end

  defp vote(raft, candidate) do
    vote = {:vote, candidate}
    arm(if bug?(:vote_not_saved), do: change(vote, raft), else: record(raft, vote))
  end

  defp append(raft, writes) do
    record(raft, {:splice, last_index(raft), [{last_index(raft) + 1, raft.term, writes}]})
  end

  defp record(raft, change) do
    persist(raft.disk, change)
    change(change, raft)
  end

  defp change({:term, term}, raft), do: %{raft | term: term, voted_for: nil}
  defp change({:vote, candidate}, raft), do: %{raft | voted_for: candidate}

  defp change({:splice, index, entries}, raft) do
    %{raft | log: entries ++ through(raft.log, index), committed: min(raft.committed, index)}
  end

  defp arm(raft) do
    if raft.timer, do: Process.cancel_timer(raft.timer)
    election_ms = Enum.random(@election_ms..(2 * @election_ms))
    ms = if raft.leader == node(), do: @heartbeat_ms, else: election_ms
    %{raft | timer: :erlang.start_timer(ms, self(), nil)}
  end

  defp rpc(raft, member, body),
    do: tap(raft, &post({Raft, member}, {:rpc, node(), &1.term, body}))

  defp holds?(raft, {index, term, _}),
    do: match?([{^index, ^term, _} | _], through(raft.log, index))

  defp through(log, index), do: Enum.drop_while(log, &(elem(&1, 0) > index))
  defp tip(%{log: [{index, term, _} | _]}), do: {term, index}
  defp last_index(raft), do: elem(tip(raft), 1)
  defp sequence, do: System.unique_integer([:monotonic, :positive])
  defp now, do: System.monotonic_time(:millisecond)
end
