defmodule Netsplit.Explore.Rehearsal do
  @moduledoc """
  Tries the candidates on a throw-away node, and keeps the calls that crash nothing.

  It keeps two keys to which the calls so far were applied. A candidate is called twice for each, so
  that what a timer changes once is not taken for its effect.
  """

  alias Netsplit.Explore.{Arguments, Candidates, Fenced, Trial}

  @seconds 45
  @keys 6
  @most_processes 240

  @doc "`deploy?` also keeps calls that are refused or internal: any message can cross versions."
  @spec run([Candidates.t()], [map], boolean) :: map
  def run(candidates, preferred, deploy?) do
    world = %{
      plan: [],
      preferred: Enum.group_by(preferred, & &1.name, &{&1.arguments, &1.key}),
      keys: [1, 2],
      started: %{},
      dropped: %{},
      deploy?: deploy?,
      last?: false,
      cleared: [],
      deadline: System.monotonic_time(:second) + @seconds
    }

    if Netsplit.Fence.needs?(), do: Fenced.idle()
    world = Enum.reduce(candidates, world, &consider/2)

    # A call may need one that came after it.
    again =
      if world.plan == [] and not deploy?,
        do: [],
        else: Enum.filter(candidates, &world.dropped[&1.name])

    world = again |> Enum.reduce(%{world | last?: true}, &consider/2) |> confirm() |> clear()

    %{
      calls: Enum.map(world.plan, &Map.take(&1, [:role, :text, :name, :arguments, :key])),
      keys: min(@keys, div(@most_processes, max(processes(world.plan), 1))),
      dropped: for({name, reason} <- Enum.sort(world.dropped), do: %{name: name, reason: reason})
    }
  end

  defp consider(%{mfa: {module, name, _} = mfa} = candidate, world) do
    known = known_keys(world)
    variants = Enum.uniq((world.preferred[candidate.name] || []) ++ Arguments.of(mfa, known))

    {best, world} =
      Enum.reduce_while(variants, {nil, world}, fn {arguments, key}, {best, world} ->
        text =
          "#{inspect(module)}.#{Macro.inspect_atom(:remote_call, name)}(#{Enum.join(arguments, ", ")})"

        cond do
          System.monotonic_time(:second) > world.deadline ->
            {:halt, {best, world}}

          # With another kind of key, a start that was refused would only start the same again.
          best != nil and rank(best) < 3 and key not in [best.key | known] ->
            {:cont, {best, world}}

          true ->
            {call, world} =
              attempt(
                %{
                  text: text,
                  name: candidate.name,
                  arguments: arguments,
                  key: key,
                  candidate: candidate
                },
                world
              )

            best = Enum.min_by(List.wrap(best) ++ [call], &rank/1)
            {if(rank(call) == 0, do: :halt, else: :cont), {best, world}}
        end
      end)

    case objection(best, world) do
      nil -> keep(best, world)
      reason -> %{world | dropped: Map.put_new(world.dropped, candidate.name, reason)}
    end
  end

  # A cast to a key that does not exist returns `:ok` too.
  defp rank(%{outcome: :ok, role: role, seen?: seen?}),
    do: if(seen? or role == :read, do: 0, else: 1)

  defp rank(%{outcome: {:fenced, _}}), do: 0
  defp rank(%{outcome: {:refused, _}}), do: 2
  defp rank(_failed), do: 3

  defp objection(nil, _world), do: "the rehearsal's #{@seconds} s were over"
  defp objection(%{outcome: {:refused, _}}, %{deploy?: true, last?: true}), do: nil
  defp objection(%{outcome: {_, why}}, _world), do: why

  defp objection(%{candidate: candidate, role: role} = call, %{plan: plan} = world) do
    outer = Enum.find(plan, &(&1.role == role and Candidates.inside?(candidate, &1.candidate)))

    cond do
      processes([call | plan]) > @most_processes ->
        "it starts more than the #{@most_processes} processes that are allowed"

      role == :read or :added in candidate.does ->
        nil

      outer ->
        "#{outer.candidate.name} calls it"

      :internal in candidate.does and role == :change and not world.deploy? ->
        "only the application's own processes call it"

      true ->
        nil
    end
  end

  defp processes(plan), do: plan |> Enum.map(& &1.spawned) |> Enum.sum()

  defp attempt(call, world) do
    trials =
      Enum.reduce_while(for(i <- 1..2, key <- world.keys, do: {key, i}), [], fn {key, i},
                                                                                trials ->
        trial = make(call, world, key, i)
        over? = failed?(trial) or trial.spawned > @most_processes
        {if(over?, do: :halt, else: :cont), trials ++ [trial]}
      end)

    [first | _] = trials
    # A start may raise when it is repeated.
    once? =
      first.outcome == :ok and not failed?(Enum.at(trials, 1, first)) and
        match?({:raised, _}, List.last(trials).outcome)

    crashed? = match?({:crashed, _}, List.last(trials).outcome)

    shown =
      if once?,
        do: first,
        else: Enum.find(trials, &failed?/1) || Enum.find(trials, first, &(&1.outcome == :ok))

    spawned =
      if :starts in call.candidate.does or Enum.at(trials, 1, first).spawned > 0,
        do: first.spawned,
        else: 0

    call =
      Map.merge(call, %{
        outcome: shown.outcome,
        spawned: spawned,
        values: Enum.map(trials, & &1.value)
      })

    changes? = shown.outcome == :ok and changes?(call, trials)
    role = if once?, do: :start, else: role(call, trials, changes?)
    call = Map.merge(call, %{role: role, seen?: changes? or spawned > 0})

    cond do
      match?({:fenced, _}, shown.outcome) -> blame(call, world)
      crashed? or (failed?(shown) and spawned > 0) -> {call, renew(world)}
      true -> {call, world}
    end
  end

  # What has met the fence may be the late effect of an earlier call.
  defp blame(call, world) do
    cleared = world |> clear() |> renew()
    if cleared.plan == world.plan, do: {call, cleared}, else: attempt(call, cleared)
  end

  # Drops the calls that meet the fence some time after they have returned.
  defp clear(%{plan: plan, cleared: plan} = world), do: world

  defp clear(%{plan: plan} = world) do
    world = renew(%{world | plan: []})

    world =
      case meet(plan, world) do
        {world, nil} ->
          %{world | plan: plan}

        {world, _} ->
          world = renew(world)
          Fenced.idle()
          Enum.reduce(plan, world, &sift/2)
      end

    %{world | cleared: world.plan}
  end

  defp sift(call, world) do
    late? = System.monotonic_time(:second) > world.deadline + @seconds

    case if(late?, do: {world, objection(nil, world)}, else: meet([call], world)) do
      {world, nil} -> %{world | plan: world.plan ++ [call]}
      {world, why} when late? -> put_in(world.dropped[call.name], why)
      {world, why} -> renew(put_in(world.dropped[call.name], why))
    end
  end

  defp meet(calls, world) do
    case replay(calls, world, 1, [:fenced]) do
      {world, nil} -> {world, Fenced.linger()}
      {world, {_call, why}} -> {world, why}
    end
  end

  defp failed?(%{outcome: outcome}), do: match?({kind, _} when kind != :refused, outcome)

  defp changes?(%{spawned: spawned, key: key}, trials) do
    counted = if spawned > 0, do: Enum.drop(trials, 2), else: trials

    twice =
      for {what, count} <- Enum.frequencies(Enum.flat_map(counted, & &1.changed)),
          count > 1,
          do: what

    changed =
      Enum.uniq(if key == nil and spawned == 0, do: hd(trials).changed ++ twice, else: twice)

    changed != [] and changed -- Trial.idle(80) != []
  end

  defp role(%{spawned: spawned, candidate: %{does: does}, outcome: outcome}, trials, changes?) do
    cond do
      spawned > 0 and List.last(trials).spawned > 0 ->
        :start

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

  defp make(%{text: text, candidate: candidate}, world, key, i),
    do:
      Fenced.trial(candidate, fn ->
        Trial.run(text, key: key, i: i, started: world.started[key])
      end)

  # `started` is the result of the last start above a call, so a start that made nothing is left out.
  defp keep(%{role: :start, spawned: 0, candidate: %{does: does, name: name}} = call, world) do
    if :starts in does and Enum.any?(world.plan, &(&1.spawned > 0)),
      do: put_in(world.dropped[name], "it starts nothing new"),
      else: append(call, world)
  end

  defp keep(call, world), do: append(call, world)

  defp append(call, world) do
    started =
      if call.role == :start, do: Map.new(Enum.zip(world.keys, call.values)), else: world.started

    %{
      world
      | plan: world.plan ++ [call],
        started: started,
        dropped: Map.delete(world.dropped, call.candidate.name)
    }
  end

  # A pid comes last: it does not lead to a process that has moved.
  defp known_keys(%{plan: plan, started: started}) do
    given =
      for %{key: key, seen?: true} when key != nil <- plan,
          not (key =~ "started"),
          uniq: true,
          do: key

    case Map.values(started) do
      [one, other] when is_pid(one) and one != other ->
        given ++ ["started"]

      [one, other] when is_map(one) and one != other ->
        ids =
          for {field, _} when is_atom(field) <- Enum.sort(Map.to_list(one)),
              "#{field}" =~ ~r/^(\w+_)?(id|code|slug)$/,
              do: "started.#{field}"

        Enum.take(ids, 2) ++ given ++ ["started"]

      [one, other] when one != other and not is_tuple(one) ->
        ["started" | given]

      _ ->
        given
    end
  end

  # A crash loses state, and enough of them end the application.
  defp renew(world) do
    Fenced.restart(fn ->
      Netsplit.Node.stop(%{})
      Netsplit.Node.start(%{})
    end)

    world = %{world | keys: Enum.map(world.keys, &(&1 + 2)), started: %{}}
    world.plan |> Enum.reject(&(&1.role == :read)) |> replay(world, 1) |> elem(0)
  end

  defp replay(calls, world, i, failures \\ [:crashed]) do
    Enum.reduce(calls, {world, nil}, fn call, {world, crash} ->
      trials = Enum.map(world.keys, &make(call, world, &1, i))
      started = Map.new(Enum.zip(world.keys, Enum.map(trials, & &1.value)))
      found = List.first(for %{outcome: {kind, why}} <- trials, kind in failures, do: {call, why})
      {if(call.role == :start, do: %{world | started: started}, else: world), crash || found}
    end)
  end

  # A call may crash on what a later one has stored.
  defp confirm(world) do
    case replay(Enum.reject(world.plan, &(&1.role == :start)), world, 3) do
      {_, nil} ->
        world

      {_, {call, why}} ->
        confirm(
          renew(%{
            world
            | plan: world.plan -- [call],
              dropped: Map.put(world.dropped, call.candidate.name, why)
          })
        )
    end
  end
end
