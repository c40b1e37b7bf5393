defmodule Netsplit.Record.Preloads.Origins do
  @moduledoc """
  Remembers how this process has preloaded each association. The value does not show that: an
  empty list may come from a filter, and may stand for rows with preloads of their own.
  """

  @typedoc "`:opaque` cannot be repeated, such as a function or a filtered join."
  @type loader :: :plain | :opaque | struct
  @type tree :: [{atom, {loader, tree}}]

  @typedoc "`skipped?` is set if Ecto left the association alone, because it was loaded."
  @type origin :: %{repo: module, loader: loader, nested: tree, skipped?: boolean}

  @key :netsplit_preload_origins
  @neutral_options ~w(force in_parallel prefix timeout log)a

  @doc "Notes the preloads that a call of a Repo has made."
  @spec note(module, atom, list, term) :: term
  def note(repo, :preload, [given, preloads, options], result) do
    neutral? = Keyword.drop(options, @neutral_options) == []
    tree = if neutral?, do: tree(preloads), else: opaque(tree(preloads))
    store(repo, loaded(result, tree), if(options[:force], do: [], else: loaded(given, tree)))
  end

  def note(repo, _name, [%{__struct__: Ecto.Query} = query | _], result),
    do: store(repo, loaded(result, query_tree(query)), [])

  def note(_repo, _name, _arguments, _result), do: nil

  @doc "The preloads that gave this association its present value."
  @spec of(struct, atom) :: [origin]
  def of(%schema{} = owner, field), do: all()[{schema, field}][fingerprint(owner, field)] || []

  @doc "The preloads of this association on any row."
  @spec of_any(module, atom) :: [origin]
  def of_any(schema, field), do: Enum.concat(Map.values(all()[{schema, field}] || %{}))

  @spec loaded?(struct, atom) :: boolean
  def loaded?(owner, field),
    do:
      is_map_key(owner, field) and
        not is_struct(Map.get(owner, field), Ecto.Association.NotLoaded)

  defp all, do: Process.get(@key, %{})

  defp store(repo, entries, earlier) do
    earlier = MapSet.new(earlier)

    for {association, value, {loader, nested}} = entry <- entries do
      origin = %{repo: repo, loader: loader, nested: nested, skipped?: entry in earlier}
      path = [Access.key(association, %{}), Access.key(value, [])]
      Process.put(@key, update_in(all(), path, &Enum.uniq([origin | &1])))
    end
  end

  defp loaded(owners, tree) when is_list(owners), do: Enum.flat_map(owners, &loaded(&1, tree))
  defp loaded(owners, tree) when is_tuple(owners), do: loaded(Tuple.to_list(owners), tree)

  defp loaded(%schema{__meta__: _} = owner, tree) do
    for {field, {loader, nested} = how} <- tree,
        loaded?(owner, field),
        inner = loaded(Map.get(owner, field), nested ++ query_tree(loader)),
        entry <- [{{schema, field}, fingerprint(owner, field), how} | inner],
        do: entry
  end

  defp loaded(_other, _tree), do: []

  defp fingerprint(%schema{} = owner, field) do
    members =
      for member <- List.wrap(Map.get(owner, field)) do
        with %related{__meta__: _} <- member,
             do: Map.drop(member, related.__schema__(:associations))
      end

    {Map.take(owner, schema.__schema__(:primary_key)), :erlang.phash2(members, 4_294_967_296)}
  end

  defp tree(preloads) do
    for preload <- List.flatten(List.wrap(preloads)) do
      case preload do
        {field, {loader, nested}} when not is_atom(loader) ->
          {field, {loader(loader), tree(nested)}}

        {field, loader} when is_map(loader) or is_function(loader) ->
          {field, {loader(loader), []}}

        {field, nested} ->
          {field, {:plain, tree(nested)}}

        field ->
          {field, {:plain, []}}
      end
    end
  end

  defp loader(given), do: if(is_function(given), do: :opaque, else: given)
  defp opaque(tree), do: for({field, {_, nested}} <- tree, do: {field, {:opaque, opaque(nested)}})

  defp query_tree(%{preloads: preloads, assocs: []}), do: tree(preloads)

  defp query_tree(%{preloads: preloads, assocs: assocs} = query),
    do:
      tree(preloads) ++ if(whole_joins?(query), do: joined(assocs), else: opaque(joined(assocs)))

  defp query_tree(_loader), do: []

  defp joined(assocs),
    do: for({field, {_, nested}} <- assocs, do: {field, {:plain, joined(nested)}})

  # Whether the joins neither filter nor sort, and so load what a plain preload does.
  defp whole_joins?(%{joins: joins} = query) do
    forms = Enum.flat_map(query.wheres ++ query.order_bys, &Macro.prewalker(&1.expr))

    match?(%{limit: nil, offset: nil, distinct: nil, select: nil}, query) and
      Enum.all?(joins, &(&1.assoc && &1.on.expr == true && (&1.qual == :left or joins == [&1]))) and
      not Enum.any?(
        forms,
        &match?({kind, _, [binding]} when kind in [:&, :as] and binding != 0, &1)
      )
  end
end
