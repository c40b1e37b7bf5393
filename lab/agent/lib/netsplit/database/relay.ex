defmodule Netsplit.Database.Relay do
  @moduledoc """
  Routes this node's database connections through a proxy in the CLI, which can cut them. Only the
  socket is redirected, so TLS and error messages still use the configured host.
  """

  alias Netsplit.Database.Target

  @spec install(%{detours: [%{server: Target.address(), relay: Target.address()}]}) :: nil
  def install(%{detours: detours}) do
    :persistent_term.put(__MODULE__, Map.new(detours, &{address_key(&1.server), &1.relay}))
    Netsplit.Fence.permit(Enum.map(detours, & &1.relay))
    Netsplit.Patch.replace(:gen_tcp, [connect: 4], {__MODULE__, :connect})
    nil
  end

  @doc false
  @spec connect(:connect, list, function) :: term
  def connect(:connect, [host, port, options, timeout], original) do
    case :persistent_term.get(__MODULE__)[address_key(%{host: host_string(host), port: port})] do
      nil -> original.(host, port, options, timeout)
      %{host: path, port: 0} -> original.({:local, path}, 0, options, timeout)
      %{port: relay} -> original.({127, 0, 0, 1}, relay, options -- [:inet6], timeout)
    end
  end

  @doc """
  Reports the backend pid of a new Postgrex connection to the CLI, if the relay is installed.
  """
  @spec report(term) :: term
  def report({:ok, %{connection_id: pid}}) when is_integer(pid),
    do: :persistent_term.get(__MODULE__, nil) && Netsplit.Control.emit(:database_session, pid)

  def report(_other), do: nil

  defp address_key(%{host: path, port: 0}), do: path
  defp address_key(address), do: Target.server(address)

  defp host_string({:local, path}), do: host_string(path)

  defp host_string(name) when is_list(name) or is_binary(name) or is_atom(name),
    do: to_string(name)

  defp host_string(other),
    do: if(:inet.is_ip_address(other), do: host_string(:inet.ntoa(other)), else: "")
end
