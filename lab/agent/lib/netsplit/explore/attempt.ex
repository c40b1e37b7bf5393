defmodule Netsplit.Explore.Attempt do
  @moduledoc """
  Tries a call, and classifies it as a start, change, read or removal. The call runs twice for
  each of two keys, so that a one-off change by a timer is not attributed to it.
  """

  alias Netsplit.Explore.{LateEffects, Removal, Results, Trial, World}

  @harm_reasons %{
    shared: "it removes what all keys share, which would hide a loss",
    restart: "it restarts a process, which would look like a fault"
  }

  @doc "Tries and classifies the call, then restores the application if the call damaged it."
  @spec run(World.call(), World.t()) :: {World.call(), World.t()}
  def run(call, world) do
    turns = for i <- 1..2, key <- world.keys, do: {key, i}

    trials =
      Enum.reduce_while(turns, [], fn {key, i}, earlier ->
        trial = World.run_call(call, world, key, i, node())
        trials = earlier ++ [trial]
        removed? = match?([%{ended: one}, %{ended: other}] when one > 0 and other > 0, trials)
        over? = failed?(trial) or removed? or trial.spawned > World.max_processes()
        {if(over?, do: :halt, else: :cont), trials}
      end)

    call = Map.merge(call, %{values: Enum.map(trials, & &1.value), changes: [], offers?: false})
    crashed? = match?({:crashed, _}, List.last(trials).outcome)
    traits = [keyed?: call.text =~ ~r/\b(key|started)\b/, named?: :undoes in call.candidate.does]
    fenced? = match?({:fenced, _}, List.last(trials).outcome)

    case not (crashed? or fenced?) && Removal.classify(trials, traits) do
      none when none in [nil, false] -> classify(call, trials, crashed?, world)
      kind -> classify_removal(call, hd(trials), kind, world)
    end
  end

  defp classify_removal(call, first, kind, world) do
    {role, outcome} =
      cond do
        # In a deploy, classify the removal as a change, so that its key is still read afterwards.
        # The read shows whether the removal reached the other version.
        world.deploy? and first.ended == 0 -> {:change, first.outcome}
        kind == :keyed -> {:remove, first.outcome}
        :added in call.candidate.does -> {:change, first.outcome}
        true -> {:remove, {:harmful, @harm_reasons[kind]}}
      end

    seen? = first.ended > 0 or first.changed != []
    call = Map.merge(call, %{role: role, outcome: outcome, spawned: 0, seen?: seen?})

    world =
      if match?({:harmful, _}, outcome),
        do: update_in(world.harmful, &[call.name | &1]),
        else: world

    {call,
     if(first.ended > 0 and kind != :keyed,
       do: World.restart_and_reapply(world),
       else: World.reapply_plan(world)
     )}
  end

  defp classify(call, [first | _] = trials, crashed?, world) do
    # A start may raise when it is repeated.
    once? =
      first.outcome == :ok and not failed?(Enum.at(trials, 1, first)) and
        match?({:raised, _}, List.last(trials).outcome)

    shown =
      if once?,
        do: first,
        else: Enum.find(trials, &failed?/1) || Enum.find(trials, first, &(&1.outcome == :ok))

    spawned =
      if :starts in call.candidate.does or Enum.at(trials, 1, first).spawned > 0,
        do: first.spawned,
        else: 0

    call = Map.merge(call, %{outcome: shown.outcome, spawned: spawned})
    changes = if shown.outcome == :ok, do: changes_caused(call, trials), else: []
    changes? = changes != []
    role = if once?, do: :start, else: infer_role(call, trials, changes?)
    offers? = role == :start or (role == :change and Results.distinct_ids?(call.values))

    call =
      Map.merge(call, %{
        role: role,
        changes: changes,
        seen?: changes? or spawned > 0,
        offers?: offers?
      })

    cond do
      match?({:fenced, _}, shown.outcome) -> retry_without_late_effects(call, world)
      crashed? or (failed?(shown) and spawned > 0) -> {call, World.restart_and_reapply(world)}
      true -> {call, world}
    end
  end

  # The blocked access may be a delayed effect of an earlier call. If so, drop that call and
  # retry.
  defp retry_without_late_effects(call, world) do
    cleared = world |> LateEffects.drop_blocked_calls() |> World.restart_and_reapply()
    if cleared.plan == world.plan, do: {call, cleared}, else: run(call, cleared)
  end

  defp failed?(%{outcome: outcome}), do: match?({kind, _} when kind != :refused, outcome)

  defp changes_caused(%{spawned: spawned, key: key}, trials) do
    counted = if spawned > 0, do: Enum.drop(trials, 2), else: trials

    twice =
      for {what, count} <- Enum.frequencies(Enum.flat_map(counted, & &1.changed)),
          count > 1,
          do: what

    changed =
      Enum.uniq(if key == nil and spawned == 0, do: hd(trials).changed ++ twice, else: twice)

    # Idle about as long as the trials took, to subtract the changes that periodic timers make.
    idle_ms = trials |> Enum.map(& &1.ms) |> Enum.sum() |> max(80) |> min(2_000)
    if changed == [], do: [], else: changed -- Trial.idle_changes(idle_ms)
  end

  defp infer_role(
         %{spawned: spawned, candidate: %{does: does}, outcome: outcome} = call,
         trials,
         changes?
       ) do
    cond do
      spawned > 0 and List.last(trials).spawned > 0 ->
        :start

      # Predicates are reads even if state changed, since a heartbeat may have changed it.
      call.name =~ "?/" and Enum.all?(call.values, &is_boolean/1) ->
        :read

      changes? ->
        :change

      spawned > 0 and List.last(trials).outcome != :ok ->
        :start

      (spawned > 0 or :starts in does) and outcome == :ok and
          (:creates in does or :calls not in does) ->
        :start

      :writes in does ->
        :change

      true ->
        :read
    end
  end
end
