# A stand-in for Redix 1 that talks to a real Redis on the loopback, over one connection for each call.
defmodule Redix do
  def child_spec(port: port, name: name),
    do: %{id: Redix, start: {Agent, :start_link, [fn -> port end, [name: name]]}}

  def transaction_pipeline(connection, [_ | _] = commands, _options \\ []) do
    with {:ok, replies} <- pipeline(connection, [["MULTI"]] ++ commands ++ [["EXEC"]]),
         do: {:ok, List.last(replies)}
  end

  def command(connection, [_ | _] = command, _options \\ []) do
    case pipeline(connection, [command]) do
      {:ok, [{:error, message}]} -> {:error, RuntimeError.exception(message)}
      {:ok, [reply]} -> {:ok, reply}
      {:error, reason} -> {:error, RuntimeError.exception("no connection: #{reason}")}
    end
  end

  def command!(connection, [_ | _] = command) do
    case pipeline(connection, [command]) do
      {:ok, [{:error, message}]} -> raise message
      {:ok, [reply]} -> reply
      {:error, reason} -> raise "no connection: #{reason}"
    end
  end

  defp pipeline(connection, commands) do
    options = [:binary, active: false, packet: :line]

    with {:ok, socket} <- :gen_tcp.connect({127, 0, 0, 1}, Agent.get(connection, & &1), options) do
      :ok = :gen_tcp.send(socket, Enum.map(commands, &encode/1))
      replies = Enum.map(commands, fn _command -> read(socket) end)
      :gen_tcp.close(socket)
      {:ok, replies}
    end
  end

  defp encode(command) do
    parts = for part <- command, text = to_string(part), do: "$#{byte_size(text)}\r\n#{text}\r\n"
    ["*#{length(command)}\r\n" | parts]
  end

  defp read(socket) do
    {:ok, <<type, line::binary>>} = :gen_tcp.recv(socket, 0)

    case {type, String.trim_trailing(line)} do
      {?+, text} -> text
      {?-, message} -> {:error, message}
      {?:, number} -> String.to_integer(number)
      {_string_or_list, "-1"} -> nil
      {?$, size} -> read_string(socket, String.to_integer(size))
      {?*, count} -> for _ <- 1..String.to_integer(count)//1, do: read(socket)
    end
  end

  defp read_string(socket, size) do
    :ok = :inet.setopts(socket, packet: :raw)
    {:ok, bytes} = :gen_tcp.recv(socket, size + 2)
    :ok = :inet.setopts(socket, packet: :line)
    binary_part(bytes, 0, size)
  end
end
