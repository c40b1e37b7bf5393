defmodule Netsplit.Steps.Distribution do
  @moduledoc """
  Turns the VM of `mix test` into a node of the lab: on loopback, without epmd, and without reading
  or creating the user's cookie file. Until then the tests run as they always do.
  """

  alias Netsplit.{Epmd, Patch}

  @spec start(node, String.t()) :: :inet.port_number()
  def start(name, cookie) do
    if Node.alive?() and Node.stop() != :ok,
      do: raise("mix test runs as the node #{node()}. Remove its name from ERL_FLAGS.")

    :persistent_term.put(__MODULE__, String.to_charlist(cookie))
    Patch.replace(:auth, [read_cookie: 0], {__MODULE__, :replaced})
    Patch.replace(:net_kernel, [epmd_module: 0], {__MODULE__, :replaced})
    Application.put_env(:kernel, :inet_dist_use_interface, {127, 0, 0, 1})
    Code.ensure_loaded!(Epmd)
    length = if Atom.to_string(name) =~ ~r/@.*\./, do: :longnames, else: :shortnames
    {:ok, _} = :net_kernel.start(name, %{name_domain: length})
    Node.set_cookie(String.to_atom(cookie))
    Netsplit.Cluster.port(%{})
  end

  @doc false
  @spec replaced(atom, [], function) :: term
  def replaced(:read_cookie, [], _original), do: {:ok, :persistent_term.get(__MODULE__)}
  def replaced(:epmd_module, [], _original), do: Epmd
end
