defmodule Netsplit.Outside do
  @moduledoc """
  Describes calls to external services: mailers, Mox mocks, fakes and `Req.Test` stubs. The test
  recorder and the nodes wrap the same functions, and represent a stubbed call as a
  `t:crossing/0`.
  """

  alias Netsplit.Outside.Provider
  alias Netsplit.Patch

  @typedoc "Identifies a stub: a mock's function, or an HTTP route."
  @type key :: {module, atom, arity} | {:request, term, String.t(), [String.t() | nil]}
  @type crossing :: %{key: key, arguments: [term], meaning: Provider.meaning()}
  @type outcome :: {:returned, term} | {:error | :exit | :throw, term}

  @mail_table "mail:sent"
  @mailers [
    {Swoosh.Mailer, [deliver: 2, deliver_many: 2]},
    {Bamboo.Mailer, [deliver_now: 3, deliver_now: 4, deliver_later: 3]}
  ]

  @doc """
  Wraps the mailers with `handler.mail/3`, and each of `others` with its hook. Returns the libraries
  whose version is not recognised.
  """
  @spec wrap(module, [{module, keyword(arity), atom}]) :: [module]
  def wrap(handler, others) do
    mailers = for {module, functions} <- @mailers, do: {module, functions, :mail}

    for {module, functions, hook} <- mailers ++ others,
        Patch.exists?(module),
        not try_wrap(module, functions, {handler, hook}),
        do: module
  end

  defp try_wrap(module, functions, hook) do
    Patch.wrap(module, functions, hook) == :ok
  rescue
    _ -> false
  end

  @spec mail_table() :: String.t()
  def mail_table, do: @mail_table

  @spec effect_table(crossing) :: String.t()
  def effect_table(%{meaning: %{name: name}}), do: "provider:" <> name

  @doc "Returns `%{to: _, subject: _}` for each email in the arguments of a mailer call."
  @spec mail_rows([term]) :: [map]
  def mail_rows(arguments) do
    for %{to: to, subject: subject} <- arguments |> Enum.take(2) |> List.flatten() do
      %{to: Enum.map_join(List.wrap(to), ", ", &address/1), subject: inspect(subject)}
    end
  end

  defp address({_name, address}), do: address(address)
  defp address(%{email: address}), do: address(address)
  defp address(%schema{id: id}) when id != nil, do: "#{inspect(schema)} #{address(id)}"

  defp address(address),
    do: if(is_binary(address) and String.valid?(address), do: address, else: inspect(address))

  @doc """
  Describes a mock call, given the arguments of `Mox.__dispatch__/4`. See `Provider.of_call/4` for
  `counts`.
  """
  @spec describe_mock_call([term], :never | :once | nil) :: crossing
  def describe_mock_call([mock, name, arity, arguments], counts \\ nil) do
    meaning = Provider.of_call(mock, name, arguments, counts)
    %{key: {mock, name, arity}, arguments: arguments, meaning: meaning}
  end

  @doc "Describes an HTTP request, given the arguments of `Req.Test.call/2`."
  @spec describe_request([term]) :: crossing
  def describe_request([conn, name]) do
    body = if is_struct(conn.body_params), do: %{}, else: conn.body_params
    uri = %{URI.parse("//#{conn.host}") | path: conn.request_path}
    raw = with {_, %{raw_body: raw}} when body == %{} <- conn.adapter, do: raw, else: (_ -> body)

    %{
      key: {:request, name, conn.method, Provider.route(conn.request_path)},
      arguments: [conn.request_path, conn.query_string],
      meaning: Provider.of_request(conn.method, uri, [conn.req_headers, body], [raw])
    }
  end

  @doc "Extracts a stub's response from the `Plug.Conn`, as plain data."
  @spec response(map) :: {:ok, map} | {:error, term}
  def response(%{private: %{req_test_exception: %{reason: reason}}}), do: {:error, reason}

  def response(%{status: status, resp_headers: headers, resp_body: body}) do
    body = IO.iodata_to_binary(body || "")
    headers = List.keydelete(headers, "cache-control", 0)
    json = {"content-type", "application/json; charset=utf-8"}

    case json in headers && decode_json(body) do
      {:ok, data} -> {:ok, %{status: status, headers: headers -- [json], json?: true, body: data}}
      _ -> {:ok, %{status: status, headers: headers, json?: false, body: body}}
    end
  end

  # Req needs Jason before 0.8, and Elixir has JSON since 1.18.
  defp decode_json(body) do
    decoder = Enum.find([Jason, JSON], &Code.ensure_loaded?/1)
    decoder && decoder.decode(body)
  end

  @doc "The reverse of `response/1`."
  @spec respond(map, {:ok, map} | {:error, term}) :: map
  def respond(conn, {:error, reason}), do: apply(Req.Test, :transport_error, [conn, reason])

  def respond(conn, {:ok, %{status: status, headers: headers, json?: json?, body: body}}) do
    conn = %{conn | status: status, resp_headers: conn.resp_headers ++ headers}

    if json?,
      do: apply(Req.Test, :json, [conn, body]),
      else: apply(Plug.Conn, :send_resp, [conn, status, body])
  end

  @doc "Whether the exception means that a call has no stub, or has used up its expectations."
  @spec unstubbed?(term) :: boolean
  def unstubbed?(%{__struct__: Mox.UnexpectedCallError}), do: true

  def unstubbed?(%RuntimeError{message: text}),
    do: String.starts_with?(text, ["cannot find mock/stub", "no mock or stub for"])

  def unstubbed?(_reason), do: false

  @doc """
  Calls `fun` with whether this is the outermost external call, so that a mail sent through an
  HTTP stub counts as one effect.
  """
  @spec track_nesting((boolean -> result)) :: result when result: term
  def track_nesting(fun) do
    inside? = Process.put(__MODULE__, true) == true

    try do
      fun.(not inside?)
    after
      unless inside?, do: Process.delete(__MODULE__)
    end
  end
end
