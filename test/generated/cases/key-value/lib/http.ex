defmodule Shop.Http do
  @moduledoc "ExAws on `:httpc`, for the loopback interface only."
  @behaviour ExAws.Request.HttpClient

  @doc "Drops the reply to this process's next request."
  @spec lose_reply() :: term
  def lose_reply, do: Process.put(:lose_reply, true)

  @impl true
  def request(method, "http://127.0.0.1:" <> _ = url, body \\ "", headers \\ [], _options \\ []) do
    headers = for {name, value} <- headers, do: {~c"#{name}", ~c"#{value}"}
    type = :proplists.get_value(~c"content-type", headers, ~c"text/plain")
    request = if method == :get, do: {url, headers}, else: {url, headers, type, body}
    {:ok, {{_, status, _}, _, reply}} = :httpc.request(method, request, [], body_format: :binary)

    if Process.delete(:lose_reply),
      do: {:error, %{reason: :timeout}},
      else: {:ok, %{status_code: status, headers: [], body: reply}}
  end
end
