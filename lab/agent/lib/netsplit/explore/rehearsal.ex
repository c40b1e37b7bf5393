defmodule Netsplit.Explore.Rehearsal do
  @moduledoc """
  Tries the candidates on two throw-away nodes, and keeps the calls that crash nothing.
  """

  alias Netsplit.Explore.{
    Attempt,
    Candidates,
    Fenced,
    LateEffects,
    Results,
    Trial,
    Variants,
    World
  }

  @max_keys 6
  @empty_values [nil, false, 0, [], %{}]

  @doc """
  Returns the workload and the dropped functions. With `deploy?`, it also keeps internal calls and
  calls that return errors, since any message can cross versions.
  """
  @spec run([Candidates.t()], [map], boolean) :: map
  def run(candidates, preferred, deploy?) do
    world = World.new(preferred, deploy?)
    if Netsplit.Fence.Strict.boot_accessed_outside?(), do: Fenced.learn_idle_access()
    world = Enum.reduce(candidates, world, &try_candidate/2)

    # Retry the dropped candidates: a call may depend on one that was tried after it.
    again =
      if world.plan == [] and not deploy?,
        do: [],
        else: Enum.filter(candidates, &(world.dropped[&1.name] && &1.name not in world.harmful))

    world =
      again
      |> Enum.reduce(%{world | last?: true}, &try_candidate/2)
      |> recheck_no_ops()
      |> retry_with_later_results()
      |> drop_crashing_calls()
      |> LateEffects.drop_blocked_calls()

    %{
      calls:
        Enum.map(
          Results.order_for_drill(world.plan),
          &Map.take(&1, [:role, :text, :name, :arguments, :key, :from])
        ),
      wrote: Enum.any?(world.plan, &counts_as_write?(&1, deploy?)),
      keys: min(@max_keys, div(World.max_processes(), max(spawned_count(world.plan), 1))),
      dropped: for({name, reason} <- Enum.sort(world.dropped), do: %{name: name, reason: reason})
    }
  end

  # Whether the call counts as a write: a start or change whose effect was observed. No
  # observation is needed in a deploy, or if its code starts a process or uses a store or
  # database.
  defp counts_as_write?(%{role: role, seen?: seen?, candidate: %{does: does}}, deploy?),
    do:
      role in [:start, :change] and
        (seen? or deploy? or Enum.any?([:starts, :stores, :queries], &(&1 in does)))

  # Retries calls that had no effect: a removal tried before the writes had nothing to remove.
  defp recheck_no_ops(%{plan: plan} = world) do
    for {%{seen?: false, offers?: false} = call, index} <- Enum.with_index(plan),
        call.role != :remove and Enum.any?(Enum.drop(plan, index + 1), & &1.seen?),
        reduce: world do
      world ->
        trial = World.run_call(call, world, hd(world.keys), 1, node())
        without = %{world | plan: List.delete(world.plan, call)}

        cond do
          World.out_of_time?(world) ->
            world

          trial.ended > 0 ->
            try_candidate(call.candidate, World.restart_and_reapply(without))

          trial.changed != [] and trial.changed -- Trial.idle_changes(80) != [] ->
            try_candidate(call.candidate, World.reapply_plan(without))

          true ->
            world
        end
    end
  end

  # Retries calls that found nothing, now that the results of later calls can be their arguments.
  defp retry_with_later_results(%{plan: plan} = world) do
    for {call, index} <- Enum.with_index(plan),
        rank(call) == 1 and call.key != nil and not call.offers?,
        Enum.any?(
          Enum.drop(plan, index + 1),
          &(&1.offers? and Candidates.related?(call.candidate, &1.candidate))
        ),
        reduce: world do
      world ->
        tried = try_candidate(call.candidate, %{world | plan: List.delete(world.plan, call)})
        better? = Enum.any?(tried.plan, &(&1.name == call.name and rank(&1) == 0))
        if better?, do: tried, else: %{tried | plan: world.plan, dropped: world.dropped}
    end
  end

  defp try_candidate(%{mfa: {module, name, _}} = candidate, world) do
    {variants, known} = Variants.for_candidate(candidate, world)

    part? =
      Enum.any?(
        world.plan,
        &(&1.role != :read and Candidates.called_by?(candidate, &1.candidate))
      )

    {best, world} =
      Enum.reduce_while(variants, {nil, world}, fn variant, {best, world} ->
        text =
          "#{inspect(module)}.#{Macro.inspect_atom(:remote_call, name)}(#{Enum.join(variant.arguments, ", ")})"

        cond do
          World.out_of_time?(world) ->
            {:halt, {best, world}}

          not promising?(variant, best, known) ->
            {:cont, {best, world}}

          true ->
            call = Map.merge(variant, %{text: text, name: candidate.name, candidate: candidate})
            {call, world} = Attempt.run(call, world)
            kind = with {kind, _why} <- call.outcome, do: kind
            # Give up after one crash if a planned call already calls this function, with valid
            # arguments.
            over? = rank(call) == 0 or kind == :harmful or (part? and kind == :crashed)
            {if(over?, do: :halt, else: :cont), {better_call(best, call), world}}
        end
      end)

    case drop_reason(best, world) do
      nil -> keep_unless_redundant(best, world)
      reason -> %{world | dropped: Map.put_new(world.dropped, candidate.name, reason)}
    end
  end

  defp promising?(_variant, nil, _known), do: true

  # A read that found nothing may find something under another key.
  defp promising?(%{key: key, from: from}, %{role: :read, outcome: :ok} = best, known),
    do: key in known and {key, from} != {best.key, best.from}

  # Try a new kind of key only after a crash or exception. If a start only returned an error, a
  # new key would start a duplicate.
  defp promising?(%{key: key}, best, known), do: rank(best) == 3 or key in [best.key | known]

  defp better_call(nil, call), do: call

  defp better_call(%{role: :read, outcome: :ok} = best, %{spawned: spawned}) when spawned > 0,
    do: best

  defp better_call(best, call), do: Enum.min_by([best, call], &rank/1)

  # Lower is better. `:ok` alone is not the best rank, since a cast to a missing key returns it
  # too.
  defp rank(%{outcome: :ok, role: :read, values: [value | _]}),
    do: if(value in @empty_values, do: 1, else: 0)

  defp rank(%{outcome: :ok, seen?: seen?}), do: if(seen?, do: 0, else: 1)
  defp rank(%{outcome: {:fenced, _}}), do: 0
  defp rank(%{outcome: {:refused, _}}), do: 2
  defp rank(_failed), do: 3

  defp drop_reason(nil, _world), do: World.out_of_time_reason()
  defp drop_reason(%{outcome: {:refused, _}}, %{deploy?: true, last?: true}), do: nil
  defp drop_reason(%{outcome: {_, why}}, _world), do: why

  defp drop_reason(%{candidate: candidate, role: role} = call, %{plan: plan} = world) do
    outer = Enum.find(plan, &(&1.role == role and Candidates.called_by?(candidate, &1.candidate)))

    cond do
      spawned_count([call | plan]) > World.max_processes() ->
        "it starts more than the #{World.max_processes()} processes that are allowed"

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

  defp spawned_count(plan), do: plan |> Enum.map(& &1.spawned) |> Enum.sum()

  defp keep_unless_redundant(
         %{role: :start, spawned: 0, candidate: %{does: does, name: name}} = call,
         world
       ) do
    if :starts in does and Enum.any?(world.plan, &(&1.spawned > 0)),
      do: put_in(world.dropped[name], "it starts nothing new"),
      else: append_to_plan(call, world)
  end

  defp keep_unless_redundant(call, world), do: append_to_plan(call, world)

  defp append_to_plan(call, world) do
    # Only one consumer of a result can be a start, because it rebinds `started` for the calls
    # below.
    call =
      if call.offers? and call.from != nil and
           Enum.any?(world.plan, &(&1.offers? and &1.from == call.from)),
         do: %{call | role: :change, offers?: false},
         else: call

    world = World.store_results(world, call, call.values)
    %{world | plan: world.plan ++ [call], dropped: Map.delete(world.dropped, call.name)}
  end

  # Replays the plan on both nodes, and drops calls that crash on data stored by later calls.
  defp drop_crashing_calls(world) do
    calls = Enum.filter(world.plan, &(&1.role in [:change, :read]))

    case Enum.find_value([node() | Node.list()], &elem(World.replay(calls, world, 3, &1), 1)) do
      nil ->
        world

      {call, why} ->
        world |> World.drop(call, why) |> World.restart_and_reapply() |> drop_crashing_calls()
    end
  end
end
