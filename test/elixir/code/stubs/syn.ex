# The signatures of syn 3.
defmodule :syn_event_handler do
  @callback resolve_registry_conflict(atom, term, {pid, term, integer}, {pid, term, integer}) ::
              pid
end

defmodule :syn do
  def join(scope, _group, pid, _meta) when is_atom(scope) and is_pid(pid), do: :ok
  def register(scope, _name, pid, _meta) when is_atom(scope) and is_pid(pid), do: :ok
  def lookup(scope, _name) when is_atom(scope), do: Process.get(:unknown, :undefined)
  def members(scope, _group) when is_atom(scope), do: Process.get(:unknown, [])
  def subcluster_nodes(:registry, scope) when is_atom(scope), do: Process.get(:unknown, [])
  def add_node_to_scopes([scope]) when is_atom(scope), do: :ok
  def add_node_to_scopes([{scope, %{event_handler: _module}}]) when is_atom(scope), do: :ok
end
