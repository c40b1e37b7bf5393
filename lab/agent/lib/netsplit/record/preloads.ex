defmodule Netsplit.Record.Preloads do
  @moduledoc """
  Decides which associations of an argument a replay loads again, and how.

  A preload is repeated as it was made. An association that a test built by hand is assumed to be
  a plain preload if that gives the same rows. In doubt it keeps its recorded value, which can
  hide a race, whereas a wrong preload would invent one.
  """

  @compile {:no_warn_undefined, Inspect.Ecto.Query}

  alias Netsplit.Record.Log
  alias Netsplit.Record.Preloads.Origins
  alias Netsplit.Replay
  alias Netsplit.Replay.Row

  @doc "Adds the preloads of `struct` to its row. `settle/1` must follow when the call has ended."
  @spec plan(Row.t(), struct) :: Row.t()
  def plan(row, struct) do
    plans =
      for {field, _} <- Enum.sort(row.kept), plan = try_plan(struct, field, row.repo), do: plan

    %{row | preloads: plans}
  end

  @doc """
  Chooses between the preload and the recorded value of each association. One that was built by
  hand keeps its value if the call preloads it too: in production it may arrive unloaded, and be
  read under a lock.
  """
  @spec settle(term) :: term
  def settle(arguments) do
    Replay.map_structs(arguments, fn
      %Row{} = row ->
        tree =
          for {preload, assumed} <- row.preloads, not Enum.any?(assumed, &skipped?/1), do: preload

        %{row | preloads: to_ecto(tree), kept: settle(Keyword.drop(row.kept, Keyword.keys(tree)))}

      struct ->
        struct
    end)
  end

  defp skipped?({schema, field}), do: Enum.any?(Origins.of_any(schema, field), & &1.skipped?)

  defp to_ecto(tree) do
    for {field, {loader, nested}} <- tree,
        do: {field, if(loader == :plain, do: to_ecto(nested), else: {loader, to_ecto(nested)})}
  end

  defp try_plan(%schema{} = struct, field, repo) do
    if field in schema.__schema__(:associations) do
      {preload, _} = plan = plan_field([struct], field, repo)
      if repeatable?(preload), do: plan
    end
  catch
    # Besides `:doubt`: the members are no structs, or the Repo refuses the preload.
    _, _ -> nil
  end

  defp repeatable?({_field, {:opaque, _}}), do: false

  defp repeatable?({_field, {loader, nested}}),
    do: (loader == :plain or query_source(loader) != nil) and Enum.all?(nested, &repeatable?/1)

  # Returns the preload, and the associations in it that are only assumed to be plain.
  defp plan_field([%schema{} | _] = owners, field, repo) do
    members = Enum.flat_map(owners, &members(&1, field))
    related = List.last(path(schema, field)).related
    origins = Enum.map(owners, &Origins.of(&1, field))
    seen? = Enum.all?(origins, fn some -> Enum.any?(some, &(not &1.skipped?)) end)
    origins = Enum.concat(origins)
    loader = if seen?, do: seen_loader(origins, repo), else: assume_plain(owners, field, repo)
    ensure_plain_if_through(path(schema, field), loader)

    {nested, assumed} =
      cond do
        members != [] -> plan_members(members, repo)
        loader == :plain and computed_fields?(related) -> throw(:doubt)
        seen? -> {seen_nested(origins), []}
        leads_only_to?(related, schema) -> {[], []}
        true -> throw(:doubt)
      end

    {{field, {loader, nested}}, if(seen?, do: assumed, else: [{schema, field} | assumed])}
  end

  defp seen_loader(origins, repo) do
    only(for o <- origins, not o.skipped?, do: if(o.repo == repo, do: o.loader, else: :opaque))
  end

  defp seen_nested(origins),
    do: only(for o <- origins, not o.skipped? or o.nested != [], do: o.nested)

  defp ensure_plain_if_through([_, _ | _] = steps, loader),
    do: ensure(loader == :plain and Enum.all?(steps, &always_plain?(&1.owner, &1.field)))

  defp ensure_plain_if_through(_steps, _loader), do: nil

  defp plan_members([%schema{} | _] = members, repo) do
    plans =
      for field <- schema.__schema__(:associations),
          [_ | _] = owners <- [Enum.filter(members, &Origins.loaded?(&1, field))],
          do: plan_field(owners, field, repo)

    {Enum.map(plans, &elem(&1, 0)), Enum.flat_map(plans, &elem(&1, 1))}
  end

  defp assume_plain([%schema{} | _] = owners, field, repo) do
    ensure(always_plain?(schema, field))
    unloaded = Map.take(schema.__struct__(), schema.__schema__(:associations))
    options = [in_parallel: false, log: false, telemetry_event: nil]
    stored = repo.preload(Enum.map(owners, &Map.merge(&1, unloaded)), field, options)
    ensure(identities(stored, field) == identities(owners, field))
    :plain
  end

  defp identities(owners, field) do
    for owner <- owners, member <- members(owner, field) do
      %schema{} = member
      Map.take(member, schema.__schema__(:primary_key) ++ schema.__schema__(:virtual_fields))
    end
  end

  # Without a member to look at, nothing shows whether the caller fills these in.
  defp computed_fields?(schema),
    do: schema.__schema__(:virtual_fields) -- schema.__schema__(:redact_fields) != []

  defp leads_only_to?(schema, owner),
    do:
      Enum.all?(schema.__schema__(:associations), &match?([%{related: ^owner}], path(schema, &1)))

  defp always_plain?(schema, field),
    do: Enum.all?(Origins.of_any(schema, field), &(&1.loader == :plain))

  defp members(owner, field), do: List.wrap(Map.fetch!(owner, field))
  defp ensure(condition), do: condition || throw(:doubt)
  defp only(values), do: ensure(match?([_], Enum.uniq(values))) && hd(values)

  # The direct associations that an association consists of: several, if it has `through`.
  defp path(schema, field) do
    case schema.__schema__(:association, field) do
      %{through: [first | rest]} ->
        Enum.reduce(rest, path(schema, first), &(&2 ++ path(List.last(&2).related, &1)))

      association ->
        [association]
    end
  end

  @doc "The tables that settled preloads read."
  @spec tables(module, keyword) :: [String.t()]
  def tables(schema, preloads) do
    Enum.flat_map(preloads, fn {field, how} ->
      steps = path(schema, field)

      own =
        for step <- steps,
            source <- [Map.get(step, :join_through), step.queryable],
            source,
            do: table(source)

      own ++ tables(List.last(steps).related, with({_query, nested} <- how, do: nested))
    end)
  end

  defp table({name, _schema}), do: name
  defp table(name) when is_binary(name), do: name
  defp table(schema), do: schema.__schema__(:source)

  @doc """
  Prints a query for a race file. Returns nil if the text does not give that query again, or has a
  time in it, which would not move with the file's rows.
  """
  @spec query_source(struct) :: String.t() | nil
  def query_source(query) do
    "from " <> clauses = text = Inspect.Ecto.Query.to_string(query)
    source = "(require Ecto.Query; Ecto.Query.from(#{String.replace(clauses, ~r/\n\s*/, " ")}))"

    same? = fn -> Inspect.Ecto.Query.to_string(elem(Code.eval_string(source), 0)) == text end

    if not (text =~ ~r/~[DNU]\[|\.\.\.|subquery\(/) and Log.memoize({:query, text}, same?),
      do: source
  rescue
    _ -> nil
  end
end
