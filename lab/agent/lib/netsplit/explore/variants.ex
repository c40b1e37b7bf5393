defmodule Netsplit.Explore.Variants do
  @moduledoc """
  Ranks the argument lists to try for a function, using the keys and results of earlier calls.
  """

  alias Netsplit.Explore.{Arguments, Candidates, Results, World}

  @max_result_sources 3

  @doc """
  Returns `{variants, keys}`: the argument lists to try, most likely first, and the key
  expressions that earlier calls used with effect or returned.
  """
  @spec for_candidate(Candidates.t(), World.t()) :: {[map], [String.t()]}
  def for_candidate(%{mfa: mfa} = candidate, %{plan: plan} = world) do
    given = for %{key: key, seen?: true, from: nil} when key != nil <- plan, uniq: true, do: key

    sources =
      for %{offers?: true} = call <- Enum.reverse(plan),
          Results.key_expressions(call.values) != {[], []} do
        {call, Candidates.related?(candidate, call.candidate)}
      end

    sources = sources |> Enum.sort_by(&(not elem(&1, 1))) |> Enum.take(@max_result_sources)

    with_keys = fn source, given ->
      {early, late} = if source, do: Results.key_expressions(source.values), else: {[], []}

      for {arguments, key} <- Arguments.generate(mfa, early ++ given ++ late) do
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
