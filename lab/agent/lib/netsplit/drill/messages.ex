defmodule Netsplit.Drill.Messages do
  @moduledoc "Lists the messages that the user's servers have a clause for, and where they are sent."

  alias Netsplit.{Cache, Rewrite}
  alias Netsplit.Drill.Places

  @message_callbacks [handle_call: 3, handle_cast: 2, handle_info: 2]

  @doc "Returns the message-handling clauses. `lab/history/versions.ts` describes the fields."
  @spec clauses(map) :: [map]
  def clauses(_) do
    files =
      for module <- Netsplit.Node.modules(),
          Places.user_module?(module),
          do: {module, to_string(:code.which(module))}

    files = Enum.filter(files, &File.regular?(elem(&1, 1)))
    key = {Cache.files_fingerprint(Enum.map(files, &elem(&1, 1))), __MODULE__.module_info(:md5)}
    Cache.fetch("messages.drill", key, fn -> read_handler_clauses(files) end)
  end

  @doc """
  Formats a message without its values, such as `{:sold, _, _}`. Returns nil if it has no tag.
  """
  @spec message_shape(term) :: String.t() | nil
  def message_shape(%struct{}), do: "%#{inspect(struct)}{}"
  def message_shape(message) when is_atom(message), do: inspect(message)
  def message_shape(message) when is_tuple(message), do: tuple_shape(Tuple.to_list(message))
  def message_shape(_other), do: nil

  defp read_handler_clauses(files) do
    # Skip clauses with `:file` metadata: macros generated them, like the defaults of `use
    # GenServer`.
    all =
      for {module, file} <- files,
          {function, _kind, _meta, clauses} <- Rewrite.definitions(File.read!(file)),
          {meta, arguments, guards, body} <- clauses,
          meta[:file] == nil and meta[:line] != nil,
          do: %{
            module: module,
            function: function,
            line: meta[:line],
            head: {arguments, guards},
            body: body
          }

    all = Enum.sort_by(all, &{&1.module, &1.line})

    senders =
      for %{module: module, function: {name, _}} = clause <- all,
          {shape, line} <- message_literals(clause.body, clause.line),
          uniq: true,
          do: {shape, %{function: "#{inspect(module)}.#{name}", place: location_in(module, line)}}

    senders = Enum.group_by(senders, &elem(&1, 0), &elem(&1, 1))

    for %{module: module, function: {name, _} = function, head: {[message | _], guards}} = clause <-
          all,
        function in @message_callbacks,
        shape = ast_shape(message) do
      %{
        handler: "#{inspect(module)}.#{name}",
        message: shape,
        pattern: :erlang.phash2(strip_variables([message | guards])),
        place: location_in(module, clause.line),
        senders: Enum.take(senders[shape] || [], 8)
      }
    end
  end

  defp location_in(module, line), do: %{Places.module_location(module) | line: line}

  # Returns `{shape, line}` for each message literal that is passed to a function or bound to a
  # variable. Literals have no line metadata, so they get the enclosing line.
  defp message_literals({:->, _, [_patterns, body]}, line), do: message_literals(body, line)

  defp message_literals({:<-, meta, [_pattern, value]}, line),
    do: message_literals(value, meta[:line] || line)

  defp message_literals({:=, meta, [_pattern, value]}, line),
    do: messages_in_values([value], meta[:line] || line)

  defp message_literals({form, meta, arguments}, line) when is_list(arguments) do
    line = meta[:line] || line
    call? = not is_atom(form) or not Macro.special_form?(form, length(arguments))
    if call?, do: messages_in_values(arguments, line), else: message_literals(arguments, line)
  end

  defp message_literals({left, right}, line), do: message_literals([left, right], line)

  defp message_literals(list, line) when is_list(list),
    do: Enum.flat_map(list, &message_literals(&1, line))

  defp message_literals(_leaf, _line), do: []

  defp messages_in_values(values, line),
    do:
      for(value <- values, shape = ast_shape(value), do: {shape, line}) ++
        message_literals(values, line)

  defp ast_shape({:=, _, [left, right]}), do: ast_shape(left) || ast_shape(right)

  defp ast_shape({:%, _, [struct, _]}) when is_atom(struct),
    do: message_shape(%{__struct__: struct})

  defp ast_shape({:{}, _, items}), do: tuple_shape(items)
  defp ast_shape({tag, value}), do: tuple_shape([tag, value])
  defp ast_shape(atom) when is_atom(atom), do: message_shape(atom)
  defp ast_shape(_other), do: nil

  defp tuple_shape([tag | values]) when is_atom(tag),
    do: "{#{inspect(tag)}#{String.duplicate(", _", length(values))}}"

  defp tuple_shape(_items), do: nil

  defp strip_variables(code) do
    Macro.prewalk(code, fn
      {name, _, context} when is_atom(name) and is_atom(context) -> :_
      {form, _meta, arguments} -> {form, [], arguments}
      other -> other
    end)
  end
end
