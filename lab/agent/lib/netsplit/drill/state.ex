defmodule Netsplit.Drill.State do
  @moduledoc "Reads the state of servers as fields that can be compared across restarts and nodes."

  alias Netsplit.Drill.{Evaluation, Processes, Text}

  @type fields :: [%{field: String.t(), text: String.t(), digest: String.t()}]

  @get_state_timeout_ms 200
  @max_field_depth 3
  @max_fields 40
  @max_heap_words 500_000

  @doc """
  Reads the state of each process, skipping non-servers, very large heaps and timeouts. Reading
  resets a server's idle timeout, so the cached state is used if it was the same twice and the
  server has not run since.
  """
  @spec read_states([pid]) :: %{pid => fields}
  def read_states(pids) do
    known = Process.get(__MODULE__, %{})
    {idle, others} = Enum.split_with(pids, &(known[&1][:idle] == {Process.info(&1, :reductions)}))
    tables = if others == [], do: %{}, else: Enum.group_by(:ets.all(), &:ets.info(&1, :owner))

    asked =
      for pid <- others,
          Processes.behaviour(pid) == :server,
          {_, heap} when heap <= @max_heap_words <- [Process.info(pid, :total_heap_size)],
          last <- [known[pid]],
          owned = tables[pid] || [],
          do: {pid, Evaluation.start(fn -> read_state(pid, owned, last) end)}

    now =
      for {pid, task} <- asked, into: Map.take(known, idle) do
        {pid, with({:ok, read} <- Evaluation.await(task, :infinity), do: read, else: (_ -> %{}))}
      end

    Process.put(__MODULE__, now)
    for {pid, %{fields: fields}} <- now, into: %{}, do: {pid, fields}
  end

  defp read_state(pid, tables, last) do
    # Wait longer for the first read only, so that a busy server does not slow down every look.
    state =
      :sys.get_state(pid, if(last, do: @get_state_timeout_ms, else: 8 * @get_state_timeout_ms))

    reductions = Process.info(pid, :reductions)

    rows =
      for table <- tables,
          do: {"rows of #{inspect(:ets.info(table, :name))}", :ets.info(table, :size)}

    fields =
      for {field, value} <-
            Enum.take(flatten_fields(state, "state", @max_field_depth) ++ rows, @max_fields),
          do: %{
            field: field,
            text: Text.shorten("#{field}: #{Text.value(value)}"),
            digest: digest(value)
          }

    %{fields: fields, idle: last[:fields] == fields && {reductions}}
  end

  @doc "Hashes a value, ignoring pids, timers, timestamps, node names and list order."
  @spec digest(term) :: String.t()
  def digest(value), do: Integer.to_string(:erlang.phash2(normalize(value), 2 ** 32), 36)

  defp flatten_fields(map, path, depth)
       when map_size(map) in 1..@max_fields and depth > 0 and not is_struct(map, MapSet) do
    pairs = map |> Map.drop([:__struct__, :__meta__]) |> Enum.sort()

    if Keyword.keyword?(pairs) and not Text.scalar_struct?(map),
      do:
        Enum.flat_map(pairs, fn {key, value} ->
          flatten_fields(value, "#{path}.#{key}", depth - 1)
        end),
      else: [{path, map}]
  end

  defp flatten_fields(tuple, path, @max_field_depth) when tuple_size(tuple) > 1 do
    tuple
    |> Tuple.to_list()
    |> Enum.with_index(&flatten_fields(&1, "elem(#{path}, #{&2})", @max_field_depth - 1))
    |> Enum.concat()
  end

  defp flatten_fields(value, path, _depth), do: [{path, value}]

  defp normalize(%struct{}) when struct in [DateTime, NaiveDateTime, Time], do: nil
  defp normalize(map) when is_map(map), do: {normalize(Map.to_list(map))}

  defp normalize(list) when length(list) >= 0,
    do:
      Enum.sort(
        for item <- list,
            kept <- [normalize(item)],
            kept != nil or is_integer(item) or is_struct(item),
            do: kept
      )

  defp normalize(tuple) when is_tuple(tuple),
    do: tuple |> Tuple.to_list() |> Enum.map(&normalize/1) |> List.to_tuple()

  defp normalize(atom) when is_atom(atom),
    do: if(String.contains?("#{atom}", "@"), do: nil, else: atom)

  # Treat a large integer as a system or monotonic timestamp.
  defp normalize(number) when is_integer(number) and abs(number) > 500_000_000, do: nil
  defp normalize(value) when is_number(value) or is_bitstring(value), do: value
  defp normalize(_opaque), do: nil
end
