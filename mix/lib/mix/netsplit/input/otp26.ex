defmodule Mix.Netsplit.Input.Otp26 do
  @moduledoc false
  # Relays standard input on OTP 26 and 27. Their I/O server reads only a line or a fixed length,
  # and either would block on a keypress or an LSP message. So this module copies the data that
  # `:user_drv` sends to that server.
  #
  # The VM has already decoded that data, normally as UTF-8. It uses Latin-1 after an invalid
  # byte, and under LANG=C until Elixir has started.

  # The gzip magic number and the UTF-16 byte order marks, decoded as Latin-1.
  @binary_format_prefixes ["\u001F\u008B", "\u00FF\u00FE", "\u00FE\u00FF"]
  @chunks_per_packet 1024

  @spec run((iodata() -> term())) :: :ok
  def run(deliver) do
    ended? = Process.whereis(:user_drv_reader) == nil
    :sys.suspend(:user_drv, :infinity)
    {:messages, unread} = Process.info(Process.whereis(:user), :messages)
    for {_, event} <- unread, do: forward_input(event, self())
    if ended?, do: forward_input(:eof, self())
    :sys.install(:user_drv, {__MODULE__, &on_user_drv_event/3, self()}, :infinity)
    :sys.resume(:user_drv, :infinity)
    serve(deliver, nil)
    :sys.remove(:user_drv, __MODULE__, :infinity)
  end

  defp on_user_drv_event(relay, event, _) do
    with {:in, {:info, {reader, event}}, _} when is_reference(reader) <- event,
         do: forward_input(event, relay)

    relay
  end

  defp forward_input({:data, text}, relay) when text != "", do: send(relay, {:input, text})
  defp forward_input(:eof, relay), do: send(relay, {:input, ""})
  defp forward_input(_, _), do: :ok

  defp serve(deliver, format) do
    with :read <- receive(do: (request when request in [:read, :close] -> request)) do
      receive do
        :close ->
          :ok

        {:input, first} ->
          text = IO.iodata_to_binary([first | drain_input(@chunks_per_packet)])
          format = format || format_of(text)
          deliver.(encode(text, format))
          if text != "", do: :io.get_chars(:user, ~c"", length(String.to_charlist(text)))
          serve(deliver, format)
      end
    end
  end

  defp drain_input(0), do: []

  defp drain_input(most) do
    receive do
      {:input, text} when text != "" -> [text | drain_input(most - 1)]
    after
      0 -> []
    end
  end

  defp format_of(text),
    do: if(String.starts_with?(text, @binary_format_prefixes), do: :binary, else: :text)

  defp encode(text, :binary) do
    for <<char::utf8 <- text>>, do: if(char < 256, do: char, else: <<char::utf8>>)
  end

  defp encode(text, :text) do
    if :latin1 in [:file.native_name_encoding(), :io.getopts(:user)[:encoding]] do
      # Not a sigil: a compiled pattern loads only in the OTP that compiled it.
      Regex.replace(Regex.compile!(~S"\xC3[\x82-\xB4](?:\xC2[\x80-\xBF])+"), text, fn decoded ->
        bytes = :unicode.characters_to_binary(decoded, :utf8, :latin1)
        if String.valid?(bytes), do: bytes, else: decoded
      end)
    else
      text
    end
  end
end
