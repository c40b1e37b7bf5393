defmodule Netsplit.Explore.LateEffects do
  @moduledoc """
  Finds calls whose outside access is blocked by the fence only after they have returned.
  """

  alias Netsplit.Explore.{Fenced, World}

  @doc "Removes from the plan each call that the fence blocks, at once or after a delay."
  @spec drop_blocked_calls(World.t()) :: World.t()
  def drop_blocked_calls(%{plan: plan, cleared: plan} = world), do: world

  def drop_blocked_calls(%{plan: plan} = world) do
    in_turn = Enum.sort_by(plan, &(&1.role == :remove))
    world = World.restart_and_reapply(%{world | plan: []})

    world =
      case replay_until_blocked(in_turn, world) do
        {world, nil} ->
          %{world | plan: plan}

        {world, _} ->
          world = World.restart_and_reapply(world)
          Fenced.learn_idle_access()
          sifted = Enum.reduce(in_turn, world, &keep_or_drop/2)
          %{sifted | plan: Enum.filter(plan, &(&1 in sifted.plan))}
      end

    %{world | cleared: world.plan}
  end

  defp keep_or_drop(%{from: from} = call, world)
       when from != nil and not is_map_key(world.started, from),
       do: put_in(world.dropped[call.name], "it needs the result of #{from}")

  defp keep_or_drop(call, world) do
    late? = World.out_of_time?(world, 2)

    case if(late?,
           do: {world, World.out_of_time_reason()},
           else: replay_until_blocked([call], world)
         ) do
      {world, nil} -> %{world | plan: world.plan ++ [call]}
      {world, why} when late? -> put_in(world.dropped[call.name], why)
      {world, why} -> World.restart_and_reapply(put_in(world.dropped[call.name], why))
    end
  end

  defp replay_until_blocked(calls, world) do
    case World.replay(calls, world, 1, node(), [:fenced]) do
      {world, nil} -> {world, Fenced.await_late_effects()}
      {world, {_call, why}} -> {world, why}
    end
  end
end
