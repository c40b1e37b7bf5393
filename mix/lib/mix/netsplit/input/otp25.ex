defmodule Mix.Netsplit.Input.Otp25 do
  @moduledoc false
  # Relays standard input on OTP 25, whose I/O server leaves the bytes undecoded.

  @spec run((iodata() -> term())) :: :ok
  def run(deliver) do
    options = :io.getopts(:user)
    :ok = :io.setopts(:user, binary: true, encoding: :latin1)
    serve(deliver)
    :ok = :io.setopts(:user, options)
  end

  @doc """
  A `:get_until` callback that returns all available data. Reading a line or a fixed length would
  block on an LSP message.
  """
  @spec available(term(), data) :: {:done, data, []} when data: iodata() | :eof
  def available(_, data), do: {:done, data, []}

  defp serve(deliver) do
    receive do
      :read -> read(deliver)
      :close -> :ok
    end
  end

  defp read(deliver) do
    request = {:get_until, :latin1, ~c"", __MODULE__, :available, []}
    send(:user, {:io_request, self(), :input, request})

    receive do
      {:io_reply, :input, ""} ->
        read(deliver)

      {:io_reply, :input, reply} ->
        deliver.(if reply == :eof, do: "", else: reply)
        serve(deliver)

      :close ->
        cancel()
    end
  end

  # The I/O protocol cannot cancel a read, so complete it by faking empty data from the server's
  # port.
  defp cancel do
    {:links, links} = Process.info(Process.whereis(:user), :links)

    with port when is_port(port) <- Enum.find(links, &is_port/1) do
      send(:user, {port, {:data, ""}})
      receive do: ({:io_reply, :input, _} -> :ok)
    end
  end
end
