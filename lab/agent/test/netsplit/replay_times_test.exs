defmodule Netsplit.Replay.TimesTest do
  use ExUnit.Case, async: true

  alias Netsplit.Replay.Times

  defp move(term, moves) do
    Times.move(term, for({old, new} <- moves, do: Map.put(Times.marker(old), :moved, new)))
  end

  test "a moved time keeps its type, zone and precision" do
    utc = ~U[2026-03-10 23:59:20.120Z]
    berlin = %{utc | time_zone: "Europe/Berlin", zone_abbr: "CET", utc_offset: 3600}

    assert move(utc, [{utc, "2026-03-11 00:00:01.120Z"}]) == ~U[2026-03-11 00:00:01.120Z]
    assert move(berlin, [{berlin, "2026-03-10 22:59:30.120Z"}]) == %{berlin | second: 30}
  end

  test "times are replaced at any depth, and other values stay" do
    [day, next] = [~D[2026-03-10], ~D[2026-03-11]]
    moves = [{day, "2026-03-11"}, {"2026-03-10T12:11", "2026-03-10T12:13"}]

    term = fn day, text ->
      [
        %{day => {text, "2026-03-10"}},
        MapSet.new([day]),
        Date.range(day, day),
        %URI{path: text} | 1
      ]
    end

    assert move(term.(day, "2026-03-10T12:11"), moves) == term.(next, "2026-03-10T12:13")
  end

  test "the times of arguments and of mock results are listed once" do
    directory = Path.join(System.tmp_dir!(), "netsplit-times-#{System.pid()}")
    File.mkdir_p!(directory)
    on_exit(fn -> File.rm_rf!(directory) end)
    [arguments, answers] = for name <- ~w(arguments answers), do: Path.join(directory, name)

    File.write!(
      arguments,
      :erlang.term_to_binary([%{on: ~D[2026-03-10]}, "2026-13-45", ~D[2026-03-10]])
    )

    result = :erlang.term_to_binary({:returned, ~N[2026-03-10 12:00:01]})
    File.write!(answers, <<byte_size(result)::32, result::binary>>)

    assert Enum.sort(Times.list(%{terms: [arguments], answers: [answers, answers <> ".none"]})) ==
             [%{kind: "date", text: "2026-03-10"}, %{kind: "naive", text: "2026-03-10 12:00:01"}]
  end
end
