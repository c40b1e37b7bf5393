defmodule PollingTest do
  use ExUnit.Case

  alias Shop.Settings

  # Answers one fetch, and returns its request.
  defp serve(listener, status, etag, body, more \\ "") do
    send(Settings, :fetch)
    request = answer(listener, status, etag, body, more)
    :sys.get_state(Settings, :infinity)
    request
  end

  defp answer(listener, status, etag, body, more) do
    {:ok, socket} = :gen_tcp.accept(listener)
    {:ok, request} = :gen_tcp.recv(socket, 0)
    headers = "#{more}etag: #{etag}\r\ncontent-length: #{byte_size(body)}\r\nconnection: close"
    :ok = :gen_tcp.send(socket, "HTTP/1.1 #{status} \r\n#{headers}\r\n\r\n#{body}")
    request
  end

  setup do
    {:ok, listener} = :gen_tcp.listen(0, [:binary, active: false, ip: :loopback])
    {:ok, port} = :inet.port(listener)
    Application.put_env(:shop, :settings_url, "http://127.0.0.1:#{port}/settings.json")
    %{listener: listener}
  end

  test "a gzipped file loads", %{listener: listener} do
    for {header, n} <- [{"content-encoding: gzip\r\n", 1}, {"", 2}] do
      serve(listener, 200, "zipped", :zlib.gzip(~s({"zipped": #{n}})), header)
      assert Settings.get(:zipped) == n
    end
  end

  test "a warning leaves out the contents", %{listener: listener} do
    for {status, body, header} <- [
          {200, ~s({"key": "secret",}), ""},
          {200, ~s(["secret"]), ""},
          {403, "secret", ""},
          {200, "secret", "content-encoding: gzip\r\n"},
          {200, <<0x1F, 0x8B, "secret">>, ""}
        ] do
      log = ExUnit.CaptureLog.capture_log(fn -> serve(listener, status, "bad", body, header) end)
      assert log =~ "the old values stay"
      refute log =~ "secret"
    end
  end

  test "only a valid file replaces the values", %{listener: listener} do
    serve(listener, 200, "first", ~s({"beta": false}))

    for {status, body} <- [{304, ""}, {404, "{}"}, {200, "{"}, {200, "[]"}, {200, ""}] do
      assert serve(listener, status, "bad", body) =~ "if-none-match: first"
      assert Settings.get(:beta, :default) == false
    end

    serve(listener, 200, "second", ~s({"limit": 2}))
    assert {Settings.get(:beta, :default), Settings.get("limit")} == {:default, 2}
  end

  test "the children after it start with the published values", %{listener: listener} do
    :ok = Supervisor.terminate_child(Shop.Supervisor, Settings)

    boot = fn ->
      {:ok, _pid} = Supervisor.restart_child(Shop.Supervisor, Settings)
      Settings.get(:booted)
    end

    task = Task.async(boot)
    assert Task.yield(task, 100) == nil
    answer(listener, 200, "boot", ~s({"booted": true}), "")
    assert Task.await(task, :infinity) == true
  end
end
