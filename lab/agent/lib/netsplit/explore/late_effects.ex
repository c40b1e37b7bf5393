defmodule Netsplit.Explore.LateEffects do
  @moduledoc """
  Finds calls whose outside access is blocked by the fence only after they have returned.
  """

  alias Netsplit.Explore.{Fenced, World}

  @doc "Removes the calls with such delayed effects from the plan."
  @spec clear(World.t()) :: World.t()
  def clear(%{plan: plan, cleared: plan} = world), do: world

  def clear(%{plan: plan} = world) do
    in_turn = Enum.sort_by(plan, &(&1.role == :remove))
    world = World.renew(%{world | plan: []})

    world =
      case meet(in_turn, world) do
        {world, nil} ->
          %{world | plan: plan}

        {world, _} ->
          world = World.renew(world)
          Fenced.idle()
          sifted = Enum.reduce(in_turn, world, &sift/2)
          %{sifted | plan: Enum.filter(plan, &(&1 in sifted.plan))}
      end

    %{world | cleared: world.plan}
  end

  defp sift(%{from: from} = call, world) when from != nil and not is_map_key(world.started, from),
    do: put_in(world.dropped[call.name], "it needs the result of #{from}")

  defp sift(call, world) do
    late? = World.late?(world, 2)

    case if(late?, do: {world, World.too_late()}, else: meet([call], world)) do
      {world, nil} -> %{world | plan: world.plan ++ [call]}
      {world, why} when late? -> put_in(world.dropped[call.name], why)
      {world, why} -> World.renew(put_in(world.dropped[call.name], why))
    end
  end

  defp meet(calls, world) do
    case World.replay(calls, world, 1, node(), [:fenced]) do
      {world, nil} -> {world, Fenced.linger()}
      {world, {_call, why}} -> {world, why}
    end
  end
end
