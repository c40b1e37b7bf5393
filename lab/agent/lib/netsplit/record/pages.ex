defmodule Netsplit.Record.Pages do
  @moduledoc """
  Finds the LiveView events that write on the strength of what their page read earlier, so that
  the report can name them as not raced. A page is a LiveView's process with its components and
  tasks.
  """

  alias Netsplit.Record.{Definitions, Log, Writes}

  @event_key :netsplit_page_event

  @doc "Starts following the reads of this process."
  @spec open() :: term
  def open, do: Log.put({:page, self()}, [])

  @doc "Notes a statement of any process. `changed` is nil if no row changed."
  @spec note_statement(String.t(), [String.t()] | nil) :: term
  def note_statement(sql, changed) do
    with page when page != nil <-
           Enum.find([self() | Process.get(:"$callers", [])], &Log.get({:page, &1})) do
      with {earlier, statements} <- Process.get(@event_key),
           do: Process.put(@event_key, {earlier, [{sql, changed} | statements]})

      reads = for table <- tables(sql), changed == nil, do: {table, in_hook?()}
      Log.put({:page, page}, Enum.uniq(reads ++ Log.get({:page, page})))
    end
  end

  defp in_hook?, do: List.keymember?(Writes.stack(), Phoenix.LiveView.Lifecycle, 0)

  defp tables(sql) do
    for [_, name] <- Regex.scan(~r/\b(?:FROM|JOIN|\AUPDATE) (?:[\w"]+\.)?"?(\w+)/i, sql), do: name
  end

  @spec begin_event() :: term
  def begin_event, do: Process.put(@event_key, {Log.get({:page, self()}) || [], []})

  @doc "`writers` are the application's functions that were running when the event changed rows."
  @spec end_event(module, String.t(), [{module, atom}]) :: term
  def end_event(view, event, writers) do
    with {earlier, statements} <- Process.delete(@event_key),
         [_ | _] = statements <- Enum.drop_while(statements, &(elem(&1, 1) == nil)) do
      writes = Enum.filter(statements, &elem(&1, 1))
      written = writes |> Enum.flat_map(&elem(&1, 1)) |> Enum.uniq()
      {line, gated?} = Log.memoize({:event, view, event}, fn -> describe(view, event) end)

      # A hook such as `on_mount` reads the user for every page, and most rows refer to a user.
      matters? = fn {table, in_hook?} ->
        Enum.any?(written, &String.ends_with?("." <> &1, "." <> table)) or
          (not in_hook? and (gated? or Enum.any?(writes, &refers_to?(elem(&1, 0), table))))
      end

      checked = checked_tables(statements, writers)

      if Enum.any?(earlier, &(matters?.(&1) and elem(&1, 0) not in checked)),
        do: Writes.note_unraced_event(view, event, line, written)
    end
  end

  defp refers_to?(sql, table),
    do:
      Enum.any?(Regex.scan(~r/(\w+?)y?_id\b/, sql), fn [_, stem] ->
        String.starts_with?(table, stem)
      end)

  # Reading a table again is a check only in a function that can decide not to write. A write that
  # is built from a query, which gives its table an alias, reads the table too.
  defp checked_tables(statements, writers) do
    decides? = Enum.any?(writers, &Log.memoize({:decides, &1}, fn -> decides?(&1) end))

    for {sql, changed} <- statements,
        decides? and (changed == nil or sql =~ " AS "),
        table <- tables(sql),
        do: table
  end

  defp decides?({module, name}), do: branches?([name], Definitions.clauses(module))

  defp branches?([], _clauses), do: false

  defp branches?(names, clauses) do
    {own, others} = Enum.split_with(clauses, &(&1.name in names))
    heads = Enum.map(own, &{&1.name, length(&1.parameters)})
    used = for {name, _, _} when is_atom(name) <- Definitions.forms(own), uniq: true, do: name

    heads != Enum.uniq(heads) or Enum.any?(used, &(&1 in [:case, :cond, :with])) or
      branches?(used, others)
  end

  # Returns the line of the event's clause, and whether a template offers it only under an `if`.
  defp describe(view, event) do
    {handlers, others} = Enum.split_with(Definitions.clauses(view), &(&1.name == :handle_event))
    handler = Enum.find(handlers, List.first(handlers), &(List.first(&1.parameters) == event))

    gated? =
      Enum.any?(
        for {:case, meta, [_, branches]} <- Definitions.forms(others),
            meta[:optimize_boolean],
            text when is_binary(text) <- Macro.prewalker(branches),
            do: text == event or String.contains?(text, ~s(="#{event}"))
      )

    {handler[:line], gated?}
  end
end
