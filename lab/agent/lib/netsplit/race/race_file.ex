defmodule Netsplit.Race.RaceFile do
  @moduledoc "Reads a `.race.exs` file, format version 1 or 2, without running any of it."

  import Netsplit.Source, only: [forms: 1, invalid: 2, line: 1, source: 2, within?: 2]

  alias Netsplit.Source

  @version 2
  @since_2 [:crash, :crashes]
  @code [:setup, :a, :b, :crash, :observe]
  @kinds [:hangs, :raises, :answers]

  @doc "`limits` is the table of the flags too."
  @spec parse(%{text: String.t(), limits: map}) :: map
  def parse(%{text: text, limits: limits}),
    do: Source.parse_file(text, @version, &race(&1, &2, limits))

  defp race({:race, _, [name, [do: body]]} = form, version, limits) when is_binary(name) do
    start = %{name: name, line: line(form), version: version}
    race = Enum.reduce(forms(body), start, &add(&2, check_limit(&1, limits), form))

    case race do
      %{crash: _} ->
        for {key, _, _} = other <- forms(body), key in [:a, :b, :calls, :crashes, :switches] do
          invalid(other, "`crash` only crashes its call, so its race has no `#{key}`")
        end

        race

      %{calls: _} when is_map_key(race, :a) or is_map_key(race, :b) ->
        invalid(form, "a race has either `calls`, or `a` and `b`")

      _ when is_map_key(race, :calls) or is_map_key(race, :a) ->
        race

      _ ->
        invalid(form, "a race needs `a`, `calls` or `crash`")
    end
  end

  defp race(form, _version, _limits),
    do:
      invalid(
        form,
        ~s(expected `race "NAME" do … end`, `alias`, `import`, `require`, `def` or `defmodule`)
      )

  defp check_limit({key, _, arguments} = form, limits) when key in [:nodes, :switches] do
    limit = if key == :nodes, do: limits.raceNodes, else: limits.switches

    if is_list(arguments) and length(arguments) == 1 and within?(hd(arguments), limit),
      do: form,
      else: invalid(form, "`#{key}` is a number from #{limit.least} to #{limit.most}")
  end

  defp check_limit({:calls, _, [calls]} = form, %{calls: %{most: most}})
       when length(calls) > most,
       do: invalid(form, "`calls` takes at most #{most} calls. Split the race")

  defp check_limit(form, _limits), do: form

  defp add(%{version: 1}, {key, _, _} = form, _) when key in @since_2,
    do: invalid(form, "`#{key}` is not in version 1. Write `version 2` at the top of the file")

  defp add(race, {:accept, _, [kind, why]}, _) when kind in @kinds and is_binary(why),
    do: Map.update(race, :accept, [kind], &[kind | &1])

  defp add(race, {key, _, [_ | _]} = form, _) when is_atom(key) do
    value = value(form)
    if is_map_key(race, key), do: invalid(form, "`#{key}` is given twice")
    Map.put(race, key, value)
  end

  defp add(_race, _other, race_form), do: invalid(race_form, expected(:unknown))

  defp value({:crash, _, [on?]} = form) when is_boolean(on?),
    do: invalid(form, "`crash` takes a call. Did you mean `crashes #{on?}`?")

  defp value({:accept_unavailable, _, [why]} = form) when is_binary(why) do
    if String.trim(why) == "", do: invalid(form, expected(:accept_unavailable)), else: why
  end

  defp value({key, _, [[do: code]]} = form) when key in @code, do: source(code, line(form))
  defp value({key, _, [code]} = form) when key in @code, do: source(code, line(form))
  defp value({:calls, _, [[_ | _] = calls]} = form), do: Enum.map(calls, &source(&1, line(form)))
  defp value({:crashes, _, [on?]}) when is_boolean(on?), do: on?
  defp value({key, _, [count]}) when key in [:nodes, :switches], do: count
  defp value({:ignore, _, [names]} = form), do: list(names, &is_binary/1, form)
  defp value({:pause_in, _, [names]} = form), do: list(names, &is_atom/1, form)
  defp value(form), do: invalid(form, expected(elem(form, 0)))

  defp list(items, valid?, form) do
    if is_list(items) and Enum.all?(items, valid?),
      do: Enum.map(items, &to_string/1),
      else: invalid(form, expected(elem(form, 0)))
  end

  defp expected(key) when key in @code, do: "`#{key}` takes one expression or a `do` block"
  defp expected(:calls), do: "`calls` takes a list of calls"
  defp expected(:crashes), do: "`crashes` is true or false. To crash one call, write `crash CALL`"
  defp expected(:accept_unavailable), do: "`accept_unavailable` takes the reason as a string"
  defp expected(:ignore), do: ~s(`ignore` takes a list such as ["audit_logs", "users.seen_at"])
  defp expected(:pause_in), do: "`pause_in` takes a list of dependencies, such as [:hammer]"

  defp expected(:accept),
    do: "`accept` takes :answers, :raises or :hangs, and the reason as a string"

  defp expected(_key),
    do:
      "expected setup, a, b, calls, crash, crashes, observe, ignore, accept, accept_unavailable, nodes, switches or pause_in"
end
