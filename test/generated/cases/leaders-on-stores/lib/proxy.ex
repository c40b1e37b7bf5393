defmodule Shop.Proxy do
  @moduledoc "Forwards connections to a local port. Each announces itself with `{:session, pid}`."

  def listen(target) do
    owner = self()
    {:ok, socket} = :gen_tcp.listen(0, mode: :binary, ip: :loopback)
    spawn_link(fn -> serve(socket, target, owner) end)
    elem(:inet.port(socket), 1)
  end

  @doc "Ends the session at the server, and tells the client nothing."
  def lose(session), do: send(session, :lose)

  defp serve(socket, target, owner) do
    with {:ok, near} <- :gen_tcp.accept(socket) do
      spawn_link(fn -> serve(socket, target, owner) end)
      {:ok, far} = :gen_tcp.connect({127, 0, 0, 1}, target, mode: :binary)
      send(owner, {:session, self()})
      copy(%{near => far, far => near}, far)
    end
  end

  defp copy(opposite, far) do
    receive do
      {:tcp, from, bytes} -> :gen_tcp.send(opposite[from], bytes)
      {:tcp_closed, _socket} -> exit(:normal)
      :lose -> :gen_tcp.close(far)
    end

    copy(opposite, far)
  end
end
