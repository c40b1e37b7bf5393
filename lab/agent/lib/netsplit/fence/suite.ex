defmodule Netsplit.Fence.Suite do
  @moduledoc """
  Widens the fence from one VM to a test suite: the VM of `mix test`, and the peer nodes that it
  starts. They may reach each other's ports, and find each other through an epmd of their own.
  """

  alias Netsplit.Fence.Suite.{Channel, Commands, Distribution, NameServer, Peer, Ports}

  @typedoc "`directory` holds the cookie and the sockets of `Channel`. `path` is the first `PATH`."
  @type settings :: %{
          role: :tests | :peer,
          directory: Path.t(),
          epmd: :inet.port_number(),
          path: [Path.t()]
        }

  @doc "Prepares the VM of `mix test`. Call it before `Netsplit.Fence.install/1`."
  @spec install(%{directory: Path.t(), temporary: Path.t()}) :: nil
  def install(%{directory: directory, temporary: temporary}) do
    keep(fn ->
      epmd = NameServer.start()
      path = String.split(System.get_env("PATH", ""), ":")
      System.put_env("TMPDIR", temporary)
      Distribution.write_cookie(directory)
      Distribution.register_running_node()
      join(%{role: :tests, directory: directory, epmd: epmd, path: path})
    end)

    nil
  end

  @doc "Makes this VM a member of the suite. Call it in `keep/1`."
  @spec join(settings) :: :ok
  def join(settings) do
    :persistent_term.put(__MODULE__, settings)
    Ports.start()
    Distribution.install()
    Commands.install()
    Channel.listen(&answer/1)
  end

  defp answer({:port, type, address}), do: Ports.state_here(type, address)
  defp answer({:node, name}), do: NameServer.lookup(name)
  defp answer({:expect, name}), do: NameServer.expect(name)
  defp answer({:blocked, target}), do: Netsplit.Fence.block(target)
  defp answer(:inheritance), do: Peer.inheritance()

  @doc "Runs `setup` in a process that then keeps its tables and sockets until the VM halts."
  @spec keep((() -> term)) :: :ok
  def keep(setup) do
    caller = self()

    {pid, monitor} =
      spawn_monitor(fn ->
        setup.()
        send(caller, {self(), :ready})
        Process.sleep(:infinity)
      end)

    receive do
      {^pid, :ready} -> with true <- Process.demonitor(monitor, [:flush]), do: :ok
      {:DOWN, ^monitor, _, _, reason} -> exit(reason)
    end
  end

  @spec settings() :: settings
  def settings, do: :persistent_term.get(__MODULE__)

  @doc "This VM's part in a suite, or nil if its fence is an ordinary one."
  @spec role() :: :tests | :peer | nil
  def role, do: :persistent_term.get(__MODULE__, %{role: nil}).role
end
