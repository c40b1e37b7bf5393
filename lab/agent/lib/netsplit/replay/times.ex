defmodule Netsplit.Replay.Times do
  @moduledoc """
  Finds and replaces the dates and times in recorded terms. `lab/race/from-tests/times.ts` decides
  where each one moves, for a replay as for a race file.
  """

  alias Netsplit.Race.Stubs

  @typedoc "`kind` is `date`, `naive`, `utc`, `zone:NAME` or `text`. A zone's `text` is in UTC."
  @type marker :: %{kind: String.t(), text: String.t()}
  @type move :: %{kind: String.t(), text: String.t(), moved: String.t()}

  @iso_date_time_regex ~r/\A\d{4}-\d\d-\d\d([T ]\d\d:\d\d(:\d\d(\.\d{1,6})?)?Z?)?\z/

  @doc "Describes a date or time, or returns nil for any other term."
  @spec marker(term) :: marker | nil
  def marker(%struct{calendar: Calendar.ISO, year: year} = value)
      when struct in [Date, NaiveDateTime, DateTime] and year in 0..9999 do
    case value do
      %Date{} ->
        %{kind: "date", text: "#{value}"}

      %NaiveDateTime{} ->
        %{kind: "naive", text: "#{value}"}

      %{time_zone: "Etc/UTC"} ->
        %{kind: "utc", text: "#{value}"}

      %{time_zone: zone} ->
        %{kind: "zone:#{zone}", text: "#{DateTime.shift_zone!(value, "Etc/UTC")}"}
    end
  end

  # Dates and times also occur as strings, in form and request parameters.
  def marker(<<date::binary-10, _::binary>> = text) when byte_size(text) < 28 do
    if text =~ @iso_date_time_regex and match?({:ok, _}, Date.from_iso8601(date)),
      do: %{kind: "text", text: text}
  end

  def marker(_other), do: nil

  @doc "Lists the times in files that hold one term each, and in files of recorded mock results."
  @spec list(%{terms: [Path.t()], answers: [Path.t()]}) :: [marker]
  def list(%{terms: terms, answers: answers}) do
    (Enum.map(terms, &File.read!/1) ++
       Enum.flat_map(answers, &Stubs.read_recorded_results/1))
    |> Enum.map(&:erlang.binary_to_term/1)
    |> markers([])
    |> Enum.uniq()
  end

  defp markers([head | tail], found), do: markers(tail, markers(head, found))
  defp markers(tuple, found) when is_tuple(tuple), do: markers(Tuple.to_list(tuple), found)

  defp markers(term, found) do
    case marker(term) do
      nil -> if is_map(term), do: markers(Map.to_list(term), found), else: found
      marker -> [marker | found]
    end
  end

  @doc "Replaces the listed times. Each keeps its type, zone and precision."
  @spec move(term, [move]) :: term
  def move(term, []), do: term
  def move(term, moves), do: replace(term, Map.new(moves, &{Map.take(&1, [:kind, :text]), &1}))

  defp replace([head | tail], moves), do: [replace(head, moves) | replace(tail, moves)]

  defp replace(tuple, moves) when is_tuple(tuple),
    do: tuple |> Tuple.to_list() |> replace(moves) |> List.to_tuple()

  defp replace(%Date.Range{first: first, last: last, step: step}, moves),
    do: Date.range(replace(first, moves), replace(last, moves), step)

  defp replace(term, moves) do
    case moves[marker(term)] do
      nil -> if is_map(term), do: Map.new(replace(Map.to_list(term), moves)), else: term
      move -> moved(term, move)
    end
  end

  defp moved(text, %{moved: moved}) when is_binary(text), do: moved
  defp moved(%Date{}, %{moved: moved}), do: Date.from_iso8601!(moved)

  # Moves the wall clock, which needs no time zone database.
  defp moved(time, %{text: text, moved: moved}) do
    seconds =
      NaiveDateTime.diff(NaiveDateTime.from_iso8601!(moved), NaiveDateTime.from_iso8601!(text))

    fields = [:year, :month, :day, :hour, :minute, :second]
    wall = NaiveDateTime.add(struct!(NaiveDateTime, Map.take(time, fields)), seconds)
    Map.merge(time, Map.take(wall, fields))
  end
end
