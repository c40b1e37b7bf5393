defmodule Netsplit.Request do
  @moduledoc """
  Sends a request to a plug in the calling process, as a controller test does. Generated race
  files use this module to replay requests.
  """

  @compile {:no_warn_undefined, [Plug.Conn, Plug.Conn.Status, Plug.Test]}

  @type answer :: {:ok | :error, atom | integer} | {:ok | :error, atom | integer, String.t()}

  @conn_field_options [:remote_ip, :secret_key_base]
  @options [:params, :body, :headers, :session, :assigns, :private | @conn_field_options]
  @plug_test_body "--plug_conn_test--"
  @plug_test_content_type_header {"content-type", "multipart/mixed; boundary=plug_conn_test"}
  # These `conn.private` keys are not recorded, because `run/4` and the plugs set them.
  @unrecorded_private_keys ~w(plug_session plug_session_fetch plug_session_info plug_skip_csrf_protection
              phoenix_recycled before_send)a

  @doc """
  `plug` is a module such as the endpoint, or `{module, function, second_argument}`. The options are
  `#{inspect(@options)}`. Returns the result of `summarize_response/1`.
  """
  @spec run(module | {module, atom, term}, atom, String.t(), keyword) :: answer | term
  def run(plug, method, url, options \\ [])

  def run(plug, method, url, options) when is_atom(plug),
    do: run({plug, :call, plug.init([])}, method, url, options)

  def run({module, function, argument}, method, url, options) do
    options = Keyword.validate!(options, @options)
    conn = Plug.Test.conn(method, url, options[:body] || options[:params])
    conn = Plug.Conn.put_private(conn, :plug_skip_csrf_protection, true)

    summarize_response(
      apply(module, function, [Enum.reduce(options, conn, &apply_option/2), argument])
    )
  catch
    :error, %{__struct__: Plug.Conn.WrapperError} = error ->
      :erlang.raise(error.kind, error.reason, error.stack)
  end

  defp apply_option({:headers, headers}, conn) do
    defaults = Enum.reject(conn.req_headers, &List.keymember?(headers, elem(&1, 0), 0))
    %{conn | req_headers: headers ++ defaults}
  end

  defp apply_option({:session, session}, conn), do: Plug.Test.init_test_session(conn, session)

  defp apply_option({key, value}, conn) when key in @conn_field_options,
    do: %{conn | key => value}

  defp apply_option({key, _}, conn) when key in [:params, :body], do: conn
  defp apply_option({key, values}, conn), do: Map.update!(conn, key, &Enum.into(values, &1))

  @doc "The arguments with which `run/4` repeats a call of `plug` with this test connection."
  @spec replay_arguments({module, atom, term}, map) :: list
  def replay_arguments({module, function, argument} = plug, %{adapter: {_, adapter}} = conn) do
    body = if adapter.req_body not in ["", @plug_test_body], do: adapter.req_body
    posted? = adapter.req_body == @plug_test_body and conn.params == adapter.params

    params =
      if posted? and not is_struct(conn.body_params), do: conn.body_params, else: conn.params

    present = &if(not Enum.empty?(&1), do: &1)

    options = [
      params: if(body == nil and not is_struct(params), do: params),
      body: body,
      headers: present.(conn.req_headers -- [@plug_test_content_type_header]),
      session: conn.private[:plug_session],
      assigns: present.(conn.assigns),
      private: present.(Map.drop(conn.private, @unrecorded_private_keys)),
      remote_ip: if(conn.remote_ip != {127, 0, 0, 1}, do: conn.remote_ip),
      secret_key_base: conn.secret_key_base
    ]

    endpoint? =
      {function, argument} == {:call, []} and function_exported?(module, :__sockets__, 0)

    method = conn.method |> String.downcase() |> String.to_atom()
    [if(endpoint?, do: module, else: plug), method, url(conn), Enum.filter(options, &elem(&1, 1))]
  end

  defp url(conn) do
    origin = "#{conn.scheme}://#{conn.host}:#{conn.port}"
    query = if conn.query_string != "", do: "?" <> conn.query_string
    "#{if origin != "http://www.example.com:80", do: origin}#{conn.request_path}#{query}"
  end

  @doc """
  Reduces a response to success or failure, status and redirect path, such as `{:ok, :created}` or
  `{:error, :found, "/tickets/new"}`. The body is omitted because it contains tokens and times.
  """
  @spec summarize_response(term) :: answer | term
  def summarize_response(%{__struct__: Plug.Conn, status: status} = conn) do
    tag = if error_response?(conn), do: :error, else: :ok

    case Plug.Conn.get_resp_header(conn, "location") do
      [location] when status in 300..399 ->
        {tag, status_atom(status), URI.parse(location).path || "/"}

      _ ->
        {tag, status_atom(status)}
    end
  end

  # An action that is called directly may leave its result to a fallback controller.
  def summarize_response(other), do: other

  defp status_atom(nil), do: :unsent

  defp status_atom(status) do
    Plug.Conn.Status.reason_atom(status)
  rescue
    ArgumentError -> status
  end

  # The status is not enough: HTML apps report errors with a flash or by re-rendering the form,
  # and some APIs with status 200.
  defp error_response?(conn) do
    flash = conn.assigns[:flash] || conn.private[:phoenix_flash] || %{}

    conn.status in 400..599 or is_map_key(flash, "error") or
      Enum.any?(Map.values(conn.assigns), &rejected_form?/1) or json_error?(conn.resp_body)
  end

  defp rejected_form?(%{__struct__: Phoenix.HTML.Form, errors: errors}), do: errors != []

  defp rejected_form?(%{__struct__: Ecto.Changeset, valid?: false, action: action}),
    do: action != nil

  defp rejected_form?(_assign), do: false

  defp json_error?("{" <> _ = body), do: body =~ ~r/"errors?":(?!null|false|""|\[\]|\{\})/
  defp json_error?(_body), do: false
end
