defmodule Netsplit.Fence.Suite.Channel do
  @moduledoc """
  Carries requests between the VMs of a suite, whether or not they are distributed.

  Each VM listens on a Unix socket in the suite's directory. A peer's socket is named after its OS
  process id, by which `lab/nodes/peers.ts` ends it.
  """

  alias Netsplit.Fence
  alias Netsplit.Fence.Suite

  @options [:binary, packet: 4, active: false]
  @tests "tests"
  # A suspended peer never answers.
  @peer_timeout_ms 10_000

  @spec listen((term -> term)) :: :ok
  def listen(answer) do
    path = Path.join(Suite.settings().directory, own_name())
    # A peer keeps its process id across `:init.restart/0`.
    :prim_file.delete(path)
    {:ok, listener} = :gen_tcp.listen(0, [ifaddr: {:local, path}, backlog: 1024] ++ @options)

    serve(listener, fn socket ->
      with {:ok, request} <- :gen_tcp.recv(socket, 0) do
        reply = answer.(:erlang.binary_to_term(request))
        :gen_tcp.send(socket, :erlang.term_to_binary(reply))
      end
    end)
  end

  @doc "Handles each connection in its own process, and then closes it."
  @spec serve(:gen_tcp.socket(), (:gen_tcp.socket() -> term)) :: :ok
  def serve(listener, handle) do
    spawn(fn ->
      accepted = :gen_tcp.accept(listener)
      if accepted != {:error, :closed}, do: serve(listener, handle)

      with {:ok, socket} <- accepted do
        handle.(socket)
        :gen_tcp.close(socket)
      end
    end)

    :ok
  end

  @doc "Asks the VM of `mix test`. Returns nil if it has ended."
  @spec ask_tests(term, Path.t()) :: term
  def ask_tests(request, directory \\ Suite.settings().directory),
    do: await(start_request(Path.join(directory, @tests), request, :infinity))

  @doc "Asks all other VMs at once. One that has ended answers nil."
  @spec ask_others(term) :: [term]
  def ask_others(request) do
    %{directory: directory} = Suite.settings()
    {:ok, names} = :prim_file.list_dir(directory)

    requests =
      for [first | _] = name <- names,
          first != ?. and List.to_string(name) != own_name(),
          do: start_request(Path.join(directory, name), request, @peer_timeout_ms)

    Enum.map(requests, &await/1)
  end

  @doc "Returns when the VM of `mix test` has ended, however it ends."
  @spec await_end(Path.t()) :: term
  def await_end(directory) do
    with {:ok, socket} <- connect(Path.join(directory, @tests)), do: :gen_tcp.recv(socket, 0)
  end

  defp own_name, do: if(Suite.role() == :tests, do: @tests, else: System.pid())

  defp connect(path),
    do: Fence.exempt(fn -> :gen_tcp.connect({:local, path}, 0, @options) end)

  defp start_request(path, request, timeout) do
    caller = self()
    spawn_monitor(fn -> send(caller, {self(), exchange(path, request, timeout)}) end)
  end

  defp exchange(path, request, timeout) do
    with {:ok, socket} <- connect(path),
         :ok <- :gen_tcp.send(socket, :erlang.term_to_binary(request)),
         {:ok, reply} <- :gen_tcp.recv(socket, 0, timeout),
         do: :erlang.binary_to_term(reply),
         else: (_ -> nil)
  end

  defp await({pid, monitor}) do
    receive do
      {^pid, reply} -> tap(reply, fn _ -> Process.demonitor(monitor, [:flush]) end)
      {:DOWN, ^monitor, _, _, _} -> nil
    end
  end
end
