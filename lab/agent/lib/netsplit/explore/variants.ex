defmodule Netsplit.Explore.Variants do
  @moduledoc "Orders the lists of arguments for a candidate, from the keys and results of the calls before it."

  alias Netsplit.Explore.{Arguments, Candidates, Results, World}

  @max_sources 3

  @doc "The lists of arguments to try, and the keys that have identified something so far."
  @spec of(Candidates.t(), World.t()) :: {[map], [String.t()]}
  def of(%{mfa: mfa} = candidate, %{plan: plan} = world) do
    given = for %{key: key, seen?: true, from: nil} when key != nil <- plan, uniq: true, do: key

    sources =
      for %{offers?: true} = call <- Enum.reverse(plan), Results.keys(call.values) != {[], []} do
        {call, Candidates.related?(candidate, call.candidate)}
      end

    sources = sources |> Enum.sort_by(&(not elem(&1, 1))) |> Enum.take(@max_sources)

    with_keys = fn source, given ->
      {early, late} = if source, do: Results.keys(source.values), else: {[], []}

      for {arguments, key} <- Arguments.of(mfa, early ++ given ++ late) do
        from = if Enum.any?(arguments, &(&1 =~ ~r/\bstarted\b/)), do: source && source.name
        %{arguments: arguments, key: key, from: from}
      end
    end

    results = fn wanted ->
      for {source, ^wanted} <- sources,
          variant <- with_keys.(source, []) |> Enum.filter(& &1.from) |> Enum.take(3),
          do: variant
    end

    # Prefer only a creating call's result to a generated key: other changes may just return a
    # count.
    creator =
      List.first(
        for {call, true} <- sources,
            call.role == :start or :creates in call.candidate.does,
            do: call
      )

    {likeliest, rest} = Enum.split(with_keys.(creator, given), 1)

    preferred =
      Enum.filter(
        world.preferred[candidate.name] || [],
        &(&1.from == nil or is_map_key(world.started, &1.from))
      )

    all = Enum.uniq(preferred ++ likeliest ++ results.(true) ++ rest ++ results.(false))
    {all, given ++ for(%{from: from, key: key} when from != nil <- all, do: key)}
  end
end
