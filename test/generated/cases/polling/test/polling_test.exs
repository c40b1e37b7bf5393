defmodule PollingTest do
  use ExUnit.Case

  alias Shop.Settings

  # Answers one fetch, and returns its request.
  defp serve(listener, status, etag, body) do
    send(Settings, :fetch)
    {:ok, socket} = :gen_tcp.accept(listener)
    {:ok, request} = :gen_tcp.recv(socket, 0)
    headers = "etag: #{etag}\r\ncontent-length: #{byte_size(body)}\r\nconnection: close"
    :ok = :gen_tcp.send(socket, "HTTP/1.1 #{status} \r\n#{headers}\r\n\r\n#{body}")
    :sys.get_state(Settings, :infinity)
    request
  end

  test "only a valid file replaces the values" do
    {:ok, listener} = :gen_tcp.listen(0, [:binary, active: false, ip: :loopback])
    {:ok, port} = :inet.port(listener)
    Application.put_env(:shop, :settings_url, "http://127.0.0.1:#{port}/settings.json")
    serve(listener, 200, "first", ~s({"beta": false}))

    for {status, body} <- [{304, ""}, {404, "{}"}, {200, "{"}, {200, "[]"}, {200, ""}] do
      assert serve(listener, status, "bad", body) =~ "if-none-match: first"
      assert Settings.get(:beta, :default) == false
    end

    serve(listener, 200, "second", ~s({"limit": 2}))
    assert {Settings.get(:beta, :default), Settings.get("limit")} == {:default, 2}
  end
end
