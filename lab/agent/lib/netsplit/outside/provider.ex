defmodule Netsplit.Outside.Provider do
  @moduledoc """
  What a call of a mock, or a request, would do at the real provider. Only its name tells.

  It `:reads` if nothing lasts that anyone would miss or pay for, `:sets` if a repeat changes
  nothing, and otherwise `:creates`.
  """

  @typedoc "`arguments` is the row of the call. Calls that `:sets` with one row count once."
  @type meaning :: %{kind: :reads | :sets | :creates, name: String.t(), arguments: String.t()}

  @reads ~w(get list fetch find search lookup look retrieve read load query select show describe
            download head stream count exists is has can verify validate check ping resolve
            authenticate introspect inspect preview estimate quote calculate compute convert
            parse extract decode encode decrypt encrypt sign hash construct build format render
            normalize translate transcribe summarize classify categorize analyze detect suggest
            recommend predict score scan moderate embed chat ask geocode reverse locate
            autocomplete refresh exchange random sleep log track measure siteverify oauth oauth2)
  @sets ~w(put patch update set upsert delete remove destroy cancel revoke void close archive
           enable disable activate deactivate suspend resume pause attach detach tag untag assign
           unassign unsubscribe expire invalidate purge clear release lock unlock mark sync ensure
           confirm upload store save write replace rename modify change identify ack acknowledge)
  @sends ~w(send deliver notify email mail sms text push publish charge pay refund transfer)
  @creates ~w(create add new issue generate post submit register open start make place book)
  # What nobody minds having two of.
  @passing ~w(session sessions token tokens url link uuid id embedding embeddings completion
              completions preview quote quotes estimate signature)
  @values ~w(now today time date timestamp enabled flag flags feature variant status state info
             details config rate rates price prices balance weather forecast coordinates
             distance available availability verification profile user me)
  @methods ~w(get head options post put patch delete)

  @spec of_call(module, atom, [term]) :: meaning
  def of_call(mock, function, arguments) do
    name = Atom.to_string(function)

    case request(String.trim_trailing(name, "!"), arguments) do
      {method, url} ->
        of_request(method, URI.parse(url), arguments, Enum.reject(arguments, &headers?/1))

      nil ->
        kind = if name =~ "?" or arguments == [], do: :reads, else: kind(words(name))
        name = Exception.format_mfa(mock, function, length(arguments))
        meaning(kind, name, Enum.take(arguments, 1), arguments, arguments)
    end
  end

  @doc "`all` is searched for an idempotency key, and `content` is what the request says."
  @spec of_request(String.t(), URI.t(), term, [term]) :: meaning
  def of_request(method, uri, all, content) do
    segments = String.split(uri.path || "", "/", trim: true)
    last = List.last(segments) || ""

    kind =
      cond do
        method in ~w(GET HEAD OPTIONS) or graphql_query?(last, content) ->
          :reads

        method != "POST" ->
          :sets

        # As in `POST /customers/cus_1`. The secret address of a webhook ends like that too.
        id?(last) and String.ends_with?(Enum.at(segments, -2, ""), "s") and not hook?(uri) ->
          :sets

        true ->
          kind(words(last |> String.split(":") |> List.last() |> Path.rootname()))
      end

    name = "#{method} #{uri.host}/#{Enum.map_join(route(uri.path), "/", &(&1 || ":id"))}"
    meaning(kind, name, [uri.path], all, [uri.path | content])
  end

  defp hook?(uri), do: "#{uri.host}#{uri.path}" =~ "hook"

  @doc "The segments of a path, with `nil` for each id or secret."
  @spec route(String.t() | nil) :: [String.t() | nil]
  def route(path),
    do: for(part <- String.split(path || "", "/", trim: true), do: if(!id?(part), do: part))

  defp id?(part),
    do: byte_size(part) > 24 or (part =~ ~r/[\d@]/ and not (part =~ ~r/^(v|oauth)\d\w{0,6}$/))

  defp meaning(kind, name, target, all, content) do
    case {kind, idempotency_key(all)} do
      {:creates, nil} -> %{kind: :creates, name: name, arguments: text(content)}
      {:creates, key} -> %{kind: :sets, name: name, arguments: "idempotency key " <> text([key])}
      {:sets, _} -> %{kind: :sets, name: name, arguments: text(target)}
      {:reads, _} -> %{kind: :reads, name: name, arguments: ""}
    end
  end

  defp words(name),
    do:
      name
      |> String.replace(~r/([a-z])([A-Z])/, "\\1_\\2")
      |> String.downcase()
      |> String.split(~r/[^a-z0-9]+/, trim: true)

  defp kind([]), do: :creates
  defp kind([_, "or", "create" | _]), do: :sets

  defp kind([verb | _] = words) do
    noun = words |> Enum.take_while(&(&1 not in ~w(for by from of with to))) |> List.last()

    cond do
      verb in @sends -> :creates
      verb in @reads or noun in @passing -> :reads
      verb in @sets -> :sets
      verb in @creates -> :creates
      noun in @values or noun in @reads -> :reads
      noun in @sets -> :sets
      true -> :creates
    end
  end

  # A mock of an HTTP client: `post(url, body)`, `request(:post, url)`, `call(%{method: :post})`.
  defp request(name, [url | _]) when name in @methods and is_binary(url),
    do: if(url =~ "/", do: {String.upcase(name), url})

  defp request(_name, [method, url | _]) when is_atom(method) and is_binary(url),
    do: if("#{method}" in @methods, do: {String.upcase("#{method}"), url})

  defp request(_name, [%{method: method} = request | _])
       when is_atom(method) or is_binary(method) do
    url = Map.get(request, :url) || Map.get(request, :path)

    if String.downcase("#{method}") in @methods and (is_binary(url) or is_struct(url, URI)),
      do: {String.upcase("#{method}"), to_string(url)}
  end

  defp request(_name, _arguments), do: nil

  defp headers?(argument), do: match?([{name, _} | _] when is_binary(name), argument)

  defp graphql_query?(last, content),
    do: last =~ "graphql" and not (inspect(content, limit: :infinity) =~ "mutation")

  defp idempotency_key({name, value}) when is_atom(name) or is_binary(name) do
    if value != nil and "#{name}" =~ ~r/idempoten[ct]|paypal-request-id/i,
      do: value,
      else: idempotency_key(value)
  end

  defp idempotency_key(%{__meta__: _} = row), do: Map.get(row, :idempotency_key)
  defp idempotency_key(%{} = map), do: idempotency_key(Map.to_list(map))
  defp idempotency_key([head | tail]), do: idempotency_key(head) || idempotency_key(tail)
  defp idempotency_key(tuple) when is_tuple(tuple), do: idempotency_key(Tuple.to_list(tuple))
  defp idempotency_key(_leaf), do: nil

  # An Ecto struct stands for its row, whatever the call has loaded of it.
  defp text(terms) do
    terms
    |> Netsplit.Replay.map_structs(&{&1.__struct__, Map.get(&1, :id)})
    |> Enum.map_join(", ", &inspect(&1, limit: 200, custom_options: [sort_maps: true]))
  end

  @doc "Whether an answer says that nothing was done."
  @spec refusal?(term) :: boolean
  def refusal?({:ok, %{status: status}}) when is_integer(status), do: status >= 400
  def refusal?({:ok, %{status_code: status}}) when is_integer(status), do: status >= 400
  def refusal?(answer) when elem(answer, 0) == :error, do: true
  def refusal?(answer), do: answer in [:error, false]

  @doc "The answer to another creating call: what it made has another id, unless the caller chose that."
  @spec renamed(term, String.t()) :: term
  def renamed({:ok, id}, given) when is_binary(id),
    do:
      {:ok,
       if(id =~ ~r/\A(?=.*\d|(?!not|in|on|no)[a-z]{2,3}_)[\w-]+\z/, do: other(id, given), else: id)}

  def renamed({:ok, made}, given), do: {:ok, renamed(made, given)}

  def renamed(%{} = made, given) do
    :maps.map(
      fn key, value ->
        name = if is_atom(key) or is_binary(key), do: "#{key}", else: ""

        cond do
          name in ~w(id uuid sid ref reference) -> other(value, given)
          name in ~w(body data) -> renamed(value, given)
          name =~ ~r/_(id|number)\z/ and not has_id?(made) -> other(value, given)
          true -> value
        end
      end,
      made
    )
  end

  def renamed(other, _given), do: other

  defp has_id?(map), do: is_map_key(map, :id) or is_map_key(map, "id")

  defp other(id, given) when is_integer(id),
    do: if(given =~ inspect(id), do: id, else: id + 1_000)

  defp other(id, given) when is_binary(id) do
    cond do
      given =~ inspect(id) -> id
      id =~ ~r/\A[0-9a-f]{8}-[0-9a-f-]{27}\z/ -> other_uuid(id)
      true -> id <> if(id =~ ~r/\A\d+\z/, do: "0", else: "b")
    end
  end

  defp other(value, _given), do: value

  defp other_uuid(<<_::binary-8, rest::binary>> = id),
    do: Base.encode16(binary_part(:erlang.md5(id), 0, 4), case: :lower) <> rest
end
