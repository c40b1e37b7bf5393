defmodule Netsplit.LocalNode.Owner do
  @moduledoc """
  The node's connection to the extension, which is opened before Mix loads the project.
  The node halts when it closes, which also happens if the extension is killed.
  """

  @spec connect() :: :ok
  def connect do
    [port, token] = String.split(System.fetch_env!("NETSPLIT_OWNER"))
    System.delete_env("NETSPLIT_OWNER")

    case :gen_tcp.connect({127, 0, 0, 1}, String.to_integer(port), [:binary, packet: :line]) do
      {:ok, socket} ->
        owner = spawn(fn -> loop(socket) end)
        Process.register(owner, __MODULE__)
        :persistent_term.put(__MODULE__, socket)
        if :gen_tcp.controlling_process(socket, owner) != :ok, do: halt()
        tell("#{token} #{System.get_env("BINDIR")}")

      {:error, _reason} ->
        halt()
    end
  end

  @doc "Sends a line to the extension."
  @spec tell(String.t()) :: :ok
  def tell(line) do
    with {:error, _reason} <- :gen_tcp.send(:persistent_term.get(__MODULE__), [line, ?\n]),
         do: halt()
  end

  @doc "Sends a structured message, as a line of JSON. It may hold maps, lists, strings and booleans."
  @spec tell(String.t(), map) :: :ok
  def tell(type, fields), do: tell(json(Map.put(fields, :type, type)))

  @doc "Prints in the node's terminal."
  @spec say(String.t()) :: :ok
  def say(text), do: IO.puts(IO.ANSI.format([:magenta, :bright, "\n[netsplit] ", text]))

  defp json(value) when is_boolean(value), do: to_string(value)
  defp json(list) when is_list(list), do: "[#{Enum.map_join(list, ",", &json/1)}]"

  defp json(%{} = map),
    do: "{#{Enum.map_join(map, ",", fn {key, value} -> ~s("#{key}":#{json(value)}) end)}}"

  # The extension's reader also ends a line at U+2028 and U+2029.
  defp json(text) do
    escape = fn <<char::utf8>> -> "\\u" <> Base.encode16(<<char::16>>) end
    ~s("#{String.replace(text, ~r/["\\\x00-\x1F\x{2028}\x{2029}]/u, escape)}")
  end

  defp loop(socket) do
    receive do
      {:tcp, ^socket, line} ->
        watcher = Process.whereis(Netsplit.LocalNode)
        if watcher, do: send(watcher, {:owner, String.split(line)})
        loop(socket)

      {:tcp_closed, ^socket} ->
        halt()
    end
  end

  # A flush would block on a terminal that nobody reads. Status 0 closes the terminal.
  defp halt, do: :erlang.halt(0, flush: false)
end

Netsplit.LocalNode.Owner.connect()

Netsplit.LocalNode.Owner.say(
  "Elixir #{System.version()} on Erlang/OTP #{System.otp_release()}, " <>
    "from #{Path.expand(:code.lib_dir(:elixir))}."
)
