defmodule MyApp.Thing do
  @moduledoc """
  Tracks online users with one `:syn` group per topic. An entry is removed when its process or
  node goes down.

  In a partition each side lists only its own users. Nobody is notified of joins and leaves.
  """

  @scope :thing

  @doc "Joins the scope. The supervision tree calls it, on every node."
  @spec setup() :: :ignore
  def setup do
    :ok = :syn.add_node_to_scopes([@scope])
    :ignore
  end

  @doc "Lists the calling process until it exits. A second call for the topic replaces its entry."
  @spec track(term, term, map) :: :ok | {:error, term}
  def track(topic, user, meta \\ %{}), do: :syn.join(@scope, group(topic), self(), {user, meta})

  @doc "Each user of a topic, with the metadata of each of their connections."
  @spec online(term) :: %{term => [map]}
  def online(topic) do
    entries = for {_pid, entry} <- :syn.members(@scope, group(topic)), do: entry
    Enum.group_by(entries, &elem(&1, 0), &elem(&1, 1))
  end

  # `:syn` uses a name as an ETS pattern, where a map, `:_` or `:"$1"` scans and matches others.
  defp group(atom) when atom == :_ or (atom > :"$" and atom < :%), do: {:"$atom", "#{atom}"}
  defp group(map) when is_map(map), do: {:%{}, group(Enum.sort(Map.to_list(map)))}
  defp group(tuple) when is_tuple(tuple), do: List.to_tuple(group(Tuple.to_list(tuple)))
  defp group([head | tail]), do: [group(head) | group(tail)]
  defp group(other), do: other
end
