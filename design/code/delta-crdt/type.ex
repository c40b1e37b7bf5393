defmodule MyApp.Thing.Type do
  @moduledoc """
  `DeltaCrdt.AWLWWMap`, corrected so that a write to one key cannot delete others.

  Each write has a dot, `{replica, count}`, and can arrive before that replica's earlier writes.
  When `AWLWWMap` replaces or removes it, it treats those as removed too, and all nodes lose them.
  This module marks only that dot, and drops the mark when the earlier writes have arrived.

  Of two concurrent writes to one key, the later by the wall clock wins. `AWLWWMap` compares
  monotonic clocks, by which the node with the longer uptime wins.

  It relies on the internals of delta_crdt 0.6.4, so pin that version. Before you deploy another,
  run this module's test, which is also the snippet `delta-crdt-type-test`.
  """

  alias DeltaCrdt.AWLWWMap

  @type t :: struct

  defdelegate new, to: AWLWWMap
  defdelegate compress_dots(state), to: AWLWWMap
  defdelegate read(state), to: AWLWWMap
  defdelegate read(state, keys), to: AWLWWMap

  @spec add(term, term, term, t) :: t
  def add(key, value, id, state) do
    delta = AWLWWMap.add(key, value, id, state)
    [dots] = Map.values(delta.value[key])
    write = {value, System.os_time(:nanosecond)}
    mark(%{delta | value: %{key => %{write => dots}}}, id)
  end

  @spec remove(term, term, t) :: t
  def remove(key, id, state), do: mark(AWLWWMap.remove(key, id, state), id)

  @doc "Removes a key, unless it has got another value."
  @spec remove_unchanged(term, term, term, t) :: t
  def remove_unchanged(key, value, id, state),
    do: if(read(state, [key]) === %{key => value}, do: remove(key, id, state), else: new())

  # `seen` holds `replica => count` and the marks, `dot => :removed`.
  @spec join(t, t, [term]) :: t
  def join(state, delta, keys) do
    %{dots: seen, value: value} = AWLWWMap.join(state, delta, keys)
    marked? = fn {_value, dots} -> Enum.all?(dots, &is_map_key(seen, &1)) end
    changed = for {key, writes} <- Map.take(value, keys), do: {key, Map.reject(writes, marked?)}
    kept = for {key, writes} <- changed, writes != %{}, into: %{}, do: {key, writes}
    done = for {{id, count} = dot, :removed} <- seen, count <= Map.get(seen, id, 0), do: dot
    %{state | dots: Map.drop(seen, done), value: value |> Map.drop(keys) |> Map.merge(kept)}
  end

  defp mark(delta, id) do
    dots =
      MapSet.new(delta.dots, fn
        {^id, _count} = own -> own
        other -> {other, :removed}
      end)

    %{delta | dots: dots}
  end
end
