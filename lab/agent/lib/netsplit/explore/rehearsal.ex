defmodule Netsplit.Explore.Rehearsal do
  @moduledoc """
  Tries the candidates on two throw-away nodes, and keeps the calls that crash nothing.

  It keeps two keys to which the calls so far were applied. A candidate is called twice for each, so
  that what a timer changes once is not taken for its effect.
  """

  alias Netsplit.Explore.{Arguments, Candidates, Fenced, Removal, Results, Trial}

  @seconds 45
  @keys 6
  @most_processes 240
  @most_sources 3
  @empty [nil, false, 0, [], %{}]
  @harms %{
    shared: "it removes what all keys share, which would hide a loss",
    restart: "it restarts a process, which would look like a fault"
  }

  @doc "`deploy?` also keeps calls that are refused or internal: any message can cross versions."
  @spec run([Candidates.t()], [map], boolean) :: map
  def run(candidates, preferred, deploy?) do
    world = %{
      plan: [],
      preferred: Enum.group_by(preferred, & &1.name, &Map.take(&1, [:arguments, :key, :from])),
      keys: [1, 2],
      started: %{},
      dropped: %{},
      harmful: [],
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
        else: Enum.filter(candidates, &(world.dropped[&1.name] && &1.name not in world.harmful))

    world =
      again
      |> Enum.reduce(%{world | last?: true}, &consider/2)
      |> recheck()
      |> improve()
      |> confirm()
      |> clear()

    %{
      calls:
        Enum.map(
          Results.arrange(world.plan),
          &Map.take(&1, [:role, :text, :name, :arguments, :key, :from])
        ),
      keys: min(@keys, div(@most_processes, max(processes(world.plan), 1))),
      dropped: for({name, reason} <- Enum.sort(world.dropped), do: %{name: name, reason: reason})
    }
  end

  # A removal that was tried before the writes had nothing to remove, and passed for harmless.
  defp recheck(%{plan: plan} = world) do
    for {%{seen?: false, offers?: false} = call, index} <- Enum.with_index(plan),
        call.role != :remove and Enum.any?(Enum.drop(plan, index + 1), & &1.seen?),
        reduce: world do
      world ->
        trial = make(call, world, hd(world.keys), 1, node())
        without = %{world | plan: List.delete(world.plan, call)}

        cond do
          System.monotonic_time(:second) > world.deadline ->
            world

          trial.ended > 0 ->
            consider(call.candidate, renew(without))

          trial.changed != [] and trial.changed -- Trial.idle(80) != [] ->
            consider(call.candidate, refill(without))

          true ->
            world
        end
    end
  end

  # A call that found nothing may only have lacked the result of a later one.
  defp improve(%{plan: plan} = world) do
    for {call, index} <- Enum.with_index(plan),
        rank(call) == 1 and call.key != nil and not call.offers?,
        Enum.any?(
          Enum.drop(plan, index + 1),
          &(&1.offers? and Candidates.related?(call.candidate, &1.candidate))
        ),
        reduce: world do
      world ->
        tried = consider(call.candidate, %{world | plan: List.delete(world.plan, call)})
        better? = Enum.any?(tried.plan, &(&1.name == call.name and rank(&1) == 0))
        if better?, do: tried, else: %{tried | plan: world.plan, dropped: world.dropped}
    end
  end

  defp consider(%{mfa: {module, name, _}} = candidate, world) do
    {variants, known} = variants(candidate, world)

    part? =
      Enum.any?(world.plan, &(&1.role != :read and Candidates.inside?(candidate, &1.candidate)))

    {best, world} =
      Enum.reduce_while(variants, {nil, world}, fn variant, {best, world} ->
        text =
          "#{inspect(module)}.#{Macro.inspect_atom(:remote_call, name)}(#{Enum.join(variant.arguments, ", ")})"

        cond do
          System.monotonic_time(:second) > world.deadline ->
            {:halt, {best, world}}

          not promising?(variant, best, known) ->
            {:cont, {best, world}}

          true ->
            call = Map.merge(variant, %{text: text, name: candidate.name, candidate: candidate})
            {call, world} = attempt(call, world)
            kind = with {kind, _why} <- call.outcome, do: kind
            # Its caller knows the arguments that a part needs.
            over? = rank(call) == 0 or kind == :harmful or (part? and kind == :crashed)
            {if(over?, do: :halt, else: :cont), {better(best, call), world}}
        end
      end)

    case objection(best, world) do
      nil -> keep(best, world)
      reason -> %{world | dropped: Map.put_new(world.dropped, candidate.name, reason)}
    end
  end

  # The lists of arguments to try, and the keys that have identified something so far.
  defp variants(%{mfa: mfa} = candidate, %{plan: plan} = world) do
    given = for %{key: key, seen?: true, from: nil} when key != nil <- plan, uniq: true, do: key

    sources =
      for %{offers?: true} = call <- Enum.reverse(plan), Results.keys(call.values) != {[], []} do
        {call, Candidates.related?(candidate, call.candidate)}
      end

    sources = sources |> Enum.sort_by(&(not elem(&1, 1))) |> Enum.take(@most_sources)

    of = fn source, given ->
      {early, late} = if source, do: Results.keys(source.values), else: {[], []}

      for {arguments, key} <- Arguments.of(mfa, early ++ given ++ late) do
        from = if Enum.any?(arguments, &(&1 =~ ~r/\bstarted\b/)), do: source && source.name
        %{arguments: arguments, key: key, from: from}
      end
    end

    results = fn wanted ->
      for {source, ^wanted} <- sources,
          variant <- of.(source, []) |> Enum.filter(& &1.from) |> Enum.take(3),
          do: variant
    end

    # What another change returns may be only a count, so a made-up key comes before that.
    creator =
      List.first(
        for {call, true} <- sources,
            call.role == :start or :creates in call.candidate.does,
            do: call
      )

    {likeliest, rest} = Enum.split(of.(creator, given), 1)

    preferred =
      Enum.filter(
        world.preferred[candidate.name] || [],
        &(&1.from == nil or is_map_key(world.started, &1.from))
      )

    all = Enum.uniq(preferred ++ likeliest ++ results.(true) ++ rest ++ results.(false))
    {all, given ++ for(%{from: from, key: key} when from != nil <- all, do: key)}
  end

  defp promising?(_variant, nil, _known), do: true

  # A read that found nothing may find something under another key.
  defp promising?(%{key: key, from: from}, %{role: :read, outcome: :ok} = best, known),
    do: key in known and {key, from} != {best.key, best.from}

  # With another kind of key, a start that was refused would only start the same again.
  defp promising?(%{key: key}, best, known), do: rank(best) == 3 or key in [best.key | known]

  defp better(nil, call), do: call
  defp better(%{role: :read, outcome: :ok} = best, %{spawned: spawned}) when spawned > 0, do: best
  defp better(best, call), do: Enum.min_by([best, call], &rank/1)

  # A cast to a key that does not exist returns `:ok` too.
  defp rank(%{outcome: :ok, role: :read, values: [value | _]}),
    do: if(value in @empty, do: 1, else: 0)

  defp rank(%{outcome: :ok, seen?: seen?}), do: if(seen?, do: 0, else: 1)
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

      :added in candidate.does ->
        nil

      :asks in candidate.does and not (role == :read and is_atom(hd(call.values))) ->
        "it neither uses a process nor tells who leads"

      role == :read ->
        nil

      outer ->
        "#{outer.candidate.name} calls it"

      :internal in candidate.does and role in [:change, :remove] and not world.deploy? ->
        "only the application's own processes call it"

      true ->
        nil
    end
  end

  defp processes(plan), do: plan |> Enum.map(& &1.spawned) |> Enum.sum()

  defp attempt(call, world) do
    trials =
      Enum.reduce_while(for(i <- 1..2, key <- world.keys, do: {key, i}), [], fn {key, i},
                                                                                earlier ->
        trial = make(call, world, key, i, node())
        trials = earlier ++ [trial]
        removed? = match?([%{ended: one}, %{ended: other}] when one > 0 and other > 0, trials)
        over? = failed?(trial) or removed? or trial.spawned > @most_processes
        {if(over?, do: :halt, else: :cont), trials}
      end)

    call = Map.merge(call, %{values: Enum.map(trials, & &1.value), changes: [], offers?: false})
    crashed? = match?({:crashed, _}, List.last(trials).outcome)
    traits = [keyed?: call.text =~ ~r/\b(key|started)\b/, named?: :undoes in call.candidate.does]

    fenced? = match?({:fenced, _}, List.last(trials).outcome)

    case not (crashed? or fenced?) && Removal.of(trials, traits) do
      none when none in [nil, false] -> judge(call, trials, crashed?, world)
      kind -> judge_removal(call, hd(trials), kind, world)
    end
  end

  defp judge_removal(call, first, kind, world) do
    {role, outcome} =
      cond do
        # In a deploy, whether a removal reaches the other version shows only on a key that is read.
        world.deploy? and first.ended == 0 -> {:change, first.outcome}
        kind == :keyed -> {:remove, first.outcome}
        :added in call.candidate.does -> {:change, first.outcome}
        true -> {:remove, {:harmful, @harms[kind]}}
      end

    seen? = first.ended > 0 or first.changed != []
    call = Map.merge(call, %{role: role, outcome: outcome, spawned: 0, seen?: seen?})

    world =
      if match?({:harmful, _}, outcome),
        do: update_in(world.harmful, &[call.name | &1]),
        else: world

    {call, if(first.ended > 0 and kind != :keyed, do: renew(world), else: refill(world))}
  end

  defp judge(call, [first | _] = trials, crashed?, world) do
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
    changes = if shown.outcome == :ok, do: changes(call, trials), else: []
    changes? = changes != []
    role = if once?, do: :start, else: role(call, trials, changes?)
    offers? = role == :start or (role == :change and Results.fresh?(call.values))

    call =
      Map.merge(call, %{
        role: role,
        changes: changes,
        seen?: changes? or spawned > 0,
        offers?: offers?
      })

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
    in_turn = Enum.sort_by(plan, &(&1.role == :remove))
    world = renew(%{world | plan: []})

    world =
      case meet(in_turn, world) do
        {world, nil} ->
          %{world | plan: plan}

        {world, _} ->
          world = renew(world)
          Fenced.idle()
          sifted = Enum.reduce(in_turn, world, &sift/2)
          %{sifted | plan: Enum.filter(plan, &(&1 in sifted.plan))}
      end

    %{world | cleared: world.plan}
  end

  defp sift(%{from: from} = call, world) when from != nil and not is_map_key(world.started, from),
    do: put_in(world.dropped[call.name], "it needs the result of #{from}")

  defp sift(call, world) do
    late? = System.monotonic_time(:second) > world.deadline + @seconds

    case if(late?, do: {world, objection(nil, world)}, else: meet([call], world)) do
      {world, nil} -> %{world | plan: world.plan ++ [call]}
      {world, why} when late? -> put_in(world.dropped[call.name], why)
      {world, why} -> renew(put_in(world.dropped[call.name], why))
    end
  end

  defp meet(calls, world) do
    case replay(calls, world, 1, node(), [:fenced]) do
      {world, nil} -> {world, Fenced.linger()}
      {world, {_call, why}} -> {world, why}
    end
  end

  defp failed?(%{outcome: outcome}), do: match?({kind, _} when kind != :refused, outcome)

  defp changes(%{spawned: spawned, key: key}, trials) do
    counted = if spawned > 0, do: Enum.drop(trials, 2), else: trials

    twice =
      for {what, count} <- Enum.frequencies(Enum.flat_map(counted, & &1.changed)),
          count > 1,
          do: what

    changed =
      Enum.uniq(if key == nil and spawned == 0, do: hd(trials).changed ++ twice, else: twice)

    if changed == [], do: [], else: changed -- Trial.idle(80)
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

  defp make(%{text: text, from: from, candidate: candidate}, world, key, i, node) do
    binding = [key: key, i: i, started: world.started[from][key]]
    trial = Fenced.trial(candidate, fn -> Trial.run(text, binding, node) end)

    # What an earlier call changed in another part of the application may still be changing, as after a timer.
    echoes =
      for call <- world.plan,
          not Candidates.related?(candidate, call.candidate),
          what <- call.changes,
          do: what

    %{trial | changed: Enum.reject(trial.changed, &(&1 in echoes))}
  end

  defp keep(%{role: :start, spawned: 0, candidate: %{does: does, name: name}} = call, world) do
    if :starts in does and Enum.any?(world.plan, &(&1.spawned > 0)),
      do: put_in(world.dropped[name], "it starts nothing new"),
      else: append(call, world)
  end

  defp keep(call, world), do: append(call, world)

  defp append(call, world) do
    # In a drill, the first start that takes a result hides it from the calls below.
    call =
      if call.offers? and call.from != nil and
           Enum.any?(world.plan, &(&1.offers? and &1.from == call.from)),
         do: %{call | role: :change, offers?: false},
         else: call

    world = remember(world, call, call.values)
    %{world | plan: world.plan ++ [call], dropped: Map.delete(world.dropped, call.name)}
  end

  defp remember(world, %{offers?: true, name: name}, values),
    do: put_in(world.started[name], Map.new(Enum.zip(world.keys, values)))

  defp remember(world, _call, _values), do: world

  # A crash loses state, and enough of them end the application. The CLI restarts it on both nodes.
  defp renew(world) do
    Fenced.restart(fn -> Netsplit.Control.pause(:rehearsal_damaged, nil) end)
    refill(world)
  end

  defp refill(world) do
    world = %{world | keys: Enum.map(world.keys, &(&1 + 2)), started: %{}}

    world.plan
    |> Enum.filter(&(&1.role in [:start, :change]))
    |> replay(world, 1, node())
    |> elem(0)
  end

  defp replay(calls, world, i, node, failures \\ [:crashed]) do
    Enum.reduce(calls, {world, nil}, fn call, {world, crash} ->
      trials = Enum.map(world.keys, &make(call, world, &1, i, node))
      found = List.first(for %{outcome: {kind, why}} <- trials, kind in failures, do: {call, why})
      {remember(world, call, Enum.map(trials, & &1.value)), crash || found}
    end)
  end

  # A call may crash on what a later one has stored, on this node or on the other.
  defp confirm(world) do
    calls = Enum.filter(world.plan, &(&1.role in [:change, :read]))

    case Enum.find_value([node() | Node.list()], &elem(replay(calls, world, 3, &1), 1)) do
      nil -> world
      {call, why} -> world |> drop(call, why) |> renew() |> confirm()
    end
  end

  defp drop(world, %{name: name} = call, why) do
    world = %{world | plan: world.plan -- [call], dropped: Map.put(world.dropped, name, why)}

    for %{from: ^name} = dependent <- world.plan,
        reduce: world,
        do: (world -> drop(world, dependent, "it needs the result of #{name}"))
  end
end
