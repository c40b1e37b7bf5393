defmodule MyApp.Thing do
  @moduledoc """
  Values from one JSON file that every node polls once a minute. Reads are local, and nodes keep
  the last valid version when the source is down or the file is invalid.

  Put the file where a pipeline publishes it after a review, and a copy into `priv/thing.json`, so that
  a node can start without the source. With neither, `get/2` returns its default.
  """

  use GenServer
  require Logger

  @interval 60_000

  # Waits up to five seconds for the first fetch, or each deploy would begin with old values.
  def start_link(_options) do
    with {:ok, pid} <- GenServer.start_link(__MODULE__, nil, name: __MODULE__) do
      :gen_server.receive_response(:gen_server.send_request(pid, :fetched), 5_000)
      {:ok, pid}
    end
  end

  def get(key, default \\ nil),
    do: Map.get(:persistent_term.get(__MODULE__, %{}), to_string(key), default)

  @impl true
  def init(nil) do
    # After a restart of this process, the last good version stays.
    with nil <- :persistent_term.get(__MODULE__, nil),
         {:ok, built_in} <- File.read(Application.app_dir(:my_app, "priv/thing.json")),
         do: :persistent_term.put(__MODULE__, Jason.decode!(built_in))

    {:ok, "", {:continue, :fetch}}
  end

  @impl true
  def handle_continue(:fetch, etag) do
    # Jitter, so that the nodes do not all poll at once.
    Process.send_after(self(), :fetch, @interval + :rand.uniform(5_000))
    {:noreply, fetch(Application.get_env(:my_app, :thing_url), etag)}
  end

  @impl true
  def handle_call(:fetched, _from, etag), do: {:reply, :ok, etag}

  @impl true
  def handle_info(:fetch, etag), do: {:noreply, etag, {:continue, :fetch}}
  def handle_info(_other, etag), do: {:noreply, etag}

  defp fetch(nil, etag), do: etag

  defp fetch(url, etag) do
    with {:ok, %{status: 200} = response} <- request(url, etag),
         {:ok, %{} = values} <- decode(response.body) do
      :persistent_term.put(__MODULE__, values)
      List.first(Req.Response.get_header(response, "etag")) || ""
    else
      {:ok, %{status: 304}} ->
        etag

      failure ->
        Logger.warning("the old values stay: #{describe(failure)}")
        etag
    end
  end

  # Req raises on a malformed URL: a crash at each start would stop the application.
  defp request(url, etag) do
    Req.get(url, headers: [{"if-none-match", etag}], decode_body: false, compressed: true)
  catch
    kind, reason -> {kind, reason}
  end

  # Req unpacks a gzipped file only if it is served with a Content-Encoding.
  defp decode(<<0x1F, 0x8B, _rest::binary>> = gzipped) do
    Jason.decode(:zlib.gunzip(gzipped))
  rescue
    ErlangError -> {:error, :invalid_gzip}
  end

  defp decode(json), do: Jason.decode(json)

  # Responses and errors hold the file's contents, which can be secret.
  defp describe({:ok, %{status: status}}), do: "HTTP status #{status}"
  defp describe({:ok, _json}), do: "the file is not a JSON object"
  defp describe({:error, %{position: position}}), do: "invalid JSON at byte #{position}"
  defp describe({:error, error}) when is_exception(error), do: Exception.message(error)
  defp describe(failure), do: inspect(failure)
end
