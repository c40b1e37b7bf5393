defmodule Election do
  @moduledoc """
  Elects one of five nodes as the leader, for work that only one node may do.

  Start each node of `config/config.exs` with `iex --name a@127.0.0.1 -S mix`.
  """

  @doc "The node that this node takes for the leader, or `nil`."
  @spec leader() :: node() | nil
  defdelegate leader, to: Election.Leader, as: :current

  @doc "Whether this node is the leader."
  @spec leader?() :: boolean()
  def leader?, do: leader() == node()
end
