defmodule Netsplit.Epmd do
  @moduledoc """
  Replaces epmd. A node can reach only the peers that the CLI has introduced, and only on
  loopback. This runs before Elixir has started.
  """

  @spec start_link() :: :ignore
  def start_link, do: :ignore

  @spec register_node(term, :inet.port_number(), term) :: {:ok, pos_integer}
  def register_node(_name, port, _family \\ :inet) do
    # The node accepts no connection yet. Its arguments and its environment are not secret.
    with {:ok, [[file]]} <- :init.get_argument(:netsplit_cookie) do
      {:ok, cookie} = :prim_file.read_file(file)
      :auth.set_cookie(:erlang.binary_to_atom(cookie))
    end

    :persistent_term.put({__MODULE__, :port}, port)
    {:ok, 4 + :rand.uniform(1_000_000_000)}
  end

  @spec listen_port_please(term, term) :: {:ok, 0}
  def listen_port_please(_name, _host), do: {:ok, 0}

  @spec names(term) :: {:error, :address}
  def names(_host), do: {:error, :address}

  @spec port_please(term, term, term) :: :noport
  def port_please(_name, _host, _timeout \\ :infinity), do: :noport

  @spec address_please(charlist, charlist, term) ::
          {:ok, :inet.ip_address(), :inet.port_number(), 6} | {:error, :nxdomain}
  def address_please(name, host, _family) do
    case Netsplit.Cluster.lookup(:"#{name}@#{host}") do
      nil ->
        {:error, :nxdomain}

      port ->
        # This process goes on to connect.
        Netsplit.Fence.exempt_process()
        {:ok, {127, 0, 0, 1}, port, 6}
    end
  end
end
