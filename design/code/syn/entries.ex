defmodule MyApp.Thing do
  @moduledoc """
  Names with metadata in `:syn`, which every node looks up in local memory. An entry belongs to
  the process that registered it, and is removed when that process or its node goes down.

  Two nodes can register one name at once, or in a partition. The process on the node that sorts
  first keeps it, and the other is stopped. If that one traps exits, it gets
  `{:EXIT, _from, :shutdown}`, and is killed unless it stops within five seconds.
  """

  @behaviour :syn_event_handler

  @scope :thing

  @doc "Joins the scope. The supervision tree calls it, on every node."
  @spec setup() :: :ignore
  def setup do
    # This needs syn 3.6. `set_event_handler/1` would replace the handler of every other scope.
    :ok = :syn.add_node_to_scopes([{@scope, %{event_handler: __MODULE__}}])
    :ignore
  end

  @doc "Registers a name for the calling process, or replaces the metadata of its own name."
  @spec put(term, term) :: :ok | {:error, term}
  def put(name, meta), do: :syn.register(@scope, name, self(), meta)

  @doc "The owner and the metadata of a name, as far as this node knows."
  @spec fetch(term) :: {:ok, pid, term} | :error
  def fetch(name) do
    case :syn.lookup(@scope, name) do
      {pid, meta} -> {:ok, pid, meta}
      :undefined -> :error
    end
  end

  # Runs on both nodes, so it must depend only on its arguments.
  @impl true
  def resolve_registry_conflict(_scope, _name, {pid_a, _, _}, {pid_b, _, _}) do
    [winner, loser] = Enum.sort_by([pid_a, pid_b], &{node(&1), &1})
    if node(loser) == node(), do: stop_loser(loser)
    winner
  end

  defp stop_loser(pid) do
    Process.exit(pid, :shutdown)
    :timer.kill_after(5_000, pid)
  end
end
