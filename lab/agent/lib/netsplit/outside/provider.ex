defmodule Netsplit.Outside.Provider do
  @moduledoc """
  Guesses from its name what a mock call or HTTP request would do at the real provider:

  - `:reads`: has no lasting effect that matters or costs money.
  - `:sets`: is idempotent.
  - `:creates`: anything else.
  """

  @typedoc """
  `arguments` identifies the effect: `:sets` calls with equal `arguments` count once. `nouns` name
  what the call looks up or creates. `undoes` is the text of its arguments if it cancels
  something.
  """
  @type meaning :: %{
          kind: :reads | :sets | :creates,
          name: String.t(),
          arguments: String.t(),
          nouns: [String.t()],
          undoes: String.t() | nil
        }

  @read_verbs ~w(get list fetch find search lookup look retrieve read load query select show describe
            download head stream count exists is has can verify validate check ping resolve
            authenticate introspect inspect preview estimate quote calculate compute convert
            parse extract decode encode decrypt encrypt sign hash construct build format render
            normalize translate transcribe summarize classify categorize analyze detect suggest
            recommend predict score scan moderate embed chat ask geocode locate
            autocomplete generate refresh exchange random sleep log track measure siteverify oauth oauth2)
  @idempotent_verbs ~w(put patch update set upsert delete remove destroy cancel revoke void close archive
           enable disable activate deactivate suspend resume pause attach detach tag untag assign
           unassign unsubscribe expire invalidate purge clear release lock unlock mark sync ensure
           confirm upload store save write replace rename modify change identify ack acknowledge)
  @send_verbs ~w(send deliver notify email mail sms text push publish charge pay refund transfer)
  @create_verbs ~w(create add new issue post submit register open start make place book invite provision
              enroll debit credit withdraw deposit)
  # Creating two of these is harmless.
  @disposable_nouns ~w(session sessions token tokens url link uuid id embedding embeddings completion
              completions preview quote quotes estimate signature)
  @read_nouns ~w(now today time date timestamp enabled flag flags feature variant status state info
             details config rate rates price prices balance weather forecast coordinates
             distance available availability verification profile user me)
  @document_nouns ~w(label invoice payment card account voucher)
  @undo_verbs ~w(delete remove destroy cancel void refund refunds reverse revoke release)
  # The target of these verbs is not compared: a leftover file or value is harmless.
  @store_verbs ~w(put upload store save write)
  @prepositions ~w(for by from of with to)
  @url_extensions ~w(json xml php aspx asmx cgi)
  @http_methods ~w(get head options post put patch delete)

  @doc "Whether a call creates what an earlier one looked for, as `create_user` after `find_user`."
  @spec creates_looked_up?(meaning, [String.t()]) :: boolean
  def creates_looked_up?(%{kind: kind, nouns: nouns}, sought),
    do: kind == :creates and Enum.any?(nouns, &(&1 in sought))

  @doc """
  Whether the function's name matches no known word, so that `:creates` is only the default.
  """
  @spec unknown_name?(atom, [term]) :: boolean
  def unknown_name?(function, arguments) do
    name = Atom.to_string(function)

    as_http_request(String.trim_trailing(name, "!"), arguments) == nil and
      effect_kind(name_words(name), nil) == nil
  end

  @doc """
  Classifies a mock call. `counts` overrides the name with a fake's observed behaviour: `:never`
  if the call has no effect, `:once` if a repeat has none.
  """
  @spec of_call(module, atom, [term], :never | :once | nil) :: meaning
  def of_call(mock, function, arguments, counts \\ nil) do
    case {classify_by_name(mock, function, arguments), counts} do
      {meaning, :never} -> %{meaning | kind: :reads, arguments: "", undoes: nil}
      {%{kind: :creates} = meaning, :once} -> %{meaning | kind: :sets}
      {meaning, _} -> meaning
    end
  end

  defp classify_by_name(mock, function, arguments) do
    name = Atom.to_string(function)

    case as_http_request(String.trim_trailing(name, "!"), arguments) do
      {method, url} ->
        of_request(method, URI.parse(url), arguments, Enum.reject(arguments, &headers?/1))

      nil ->
        words = name_words(name)
        kind = if name =~ "?" or arguments == [], do: :reads, else: effect_kind(words)
        name = Exception.format_mfa(mock, function, length(arguments))
        build_meaning(kind, name, words, Enum.take(arguments, 1), arguments, arguments)
    end
  end

  @doc """
  Classifies an HTTP request. `all` is searched for an idempotency key. `content` is the payload.
  """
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

        # An update, such as `POST /customers/cus_1`. Exclude webhook URLs, whose secret looks
        # like an id.
        id?(last) and String.ends_with?(Enum.at(segments, -2, ""), "s") and not webhook?(uri) ->
          :sets

        true ->
          effect_kind(name_words(operation_name(last)))
      end

    name = "#{method} #{uri.host}/#{Enum.map_join(route(uri.path), "/", &(&1 || ":id"))}"
    parts = uri.path |> route() |> Enum.reject(&is_nil/1)
    parts = Enum.take(parts, if(List.last(parts) == "search", do: -2, else: -1))
    words = [String.downcase(method) | Enum.flat_map(parts, &name_words/1)]
    build_meaning(kind, name, words, [uri.path], all, [uri.path | content])
  end

  # Extracts the operation from segments such as `messages.json`, `x:predict` and
  # `chat.postMessage`.
  defp operation_name(segment) do
    segment |> String.split([":", "."]) |> Enum.reject(&(&1 in @url_extensions)) |> List.last() ||
      ""
  end

  defp webhook?(uri), do: "#{uri.host}#{uri.path}" =~ "hook"

  @doc "The segments of a path, with `nil` for each id or secret."
  @spec route(String.t() | nil) :: [String.t() | nil]
  def route(path),
    do: for(part <- String.split(path || "", "/", trim: true), do: if(!id?(part), do: part))

  defp id?(part),
    do: byte_size(part) > 24 or (part =~ ~r/[\d@]/ and not (part =~ ~r/^(v|oauth)\d\w{0,6}$/))

  defp build_meaning(kind, name, words, target, all, content) do
    {kind, arguments} =
      case {kind, kind == :creates && idempotency_key(all)} do
        {:creates, nil} ->
          {:creates, print_arguments(content)}

        {:creates, key} ->
          {:sets, "idempotency key " <> print_arguments([key])}

        {:sets, _} ->
          {:sets, if(List.first(words) in @store_verbs, do: "", else: print_arguments(target))}

        {:reads, _} ->
          {:reads, ""}
      end

    nouns = Enum.take_while(words, &(&1 not in @prepositions)) -- (@read_verbs ++ @create_verbs)
    nouns = Enum.map(nouns, &String.trim_trailing(&1, "s"))

    undoes =
      if kind != :reads and Enum.any?(words, &(&1 in @undo_verbs)), do: print_arguments(content)

    %{kind: kind, name: name, arguments: arguments, nouns: nouns, undoes: undoes}
  end

  defp name_words(name),
    do:
      name
      |> String.replace(~r/([a-z])([A-Z])/, "\\1_\\2")
      |> String.downcase()
      |> String.split(~r/[^a-z0-9]+/, trim: true)

  defp effect_kind(words, default \\ :creates)
  defp effect_kind([], default), do: default
  defp effect_kind(["complete"], _default), do: :reads
  defp effect_kind([_, "or", "create" | _], _default), do: :sets

  defp effect_kind([verb | _] = words, default) do
    noun = words |> Enum.take_while(&(&1 not in @prepositions)) |> List.last()

    cond do
      verb in @send_verbs or (verb == "generate" and noun in @document_nouns) -> :creates
      verb in @read_verbs or noun in @disposable_nouns -> :reads
      verb in @idempotent_verbs -> :sets
      verb in @create_verbs -> :creates
      noun in @read_nouns or noun in @read_verbs -> :reads
      noun in @idempotent_verbs -> :sets
      true -> default
    end
  end

  # A mock of an HTTP client: `post(url, body)`, `request(:post, url)`, `call(%{method: :post})`.
  defp as_http_request(name, [url | _]) when name in @http_methods and is_binary(url),
    do: if(url =~ "/", do: {String.upcase(name), url})

  defp as_http_request(_name, [method, url | _]) when is_atom(method) and is_binary(url),
    do: if("#{method}" in @http_methods, do: {String.upcase("#{method}"), url})

  defp as_http_request(_name, [%{method: method} = request | _])
       when is_atom(method) or is_binary(method) do
    url = Map.get(request, :url) || Map.get(request, :path)

    if String.downcase("#{method}") in @http_methods and (is_binary(url) or is_struct(url, URI)),
      do: {String.upcase("#{method}"), to_string(url)}
  end

  defp as_http_request(_name, _arguments), do: nil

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

  # Prints Ecto structs as `{schema, id}`, so that the text does not depend on what was loaded.
  defp print_arguments(terms) do
    terms
    |> Netsplit.Replay.map_structs(&{Map.get(&1, :__struct__), Map.get(&1, :id)})
    |> Enum.map_join(", ", &inspect(&1, limit: 200, custom_options: [sort_maps: true]))
  end
end
