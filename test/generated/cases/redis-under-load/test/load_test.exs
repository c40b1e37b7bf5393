defmodule LoadTest do
  use ExUnit.Case
  import ExUnit.CaptureLog

  alias Shop.{Cart, Counter, Limiter, Lock, Online, Page, Room, Scores, Secret, Slots, Values}

  defp redis(command), do: Redix.command!(Shop.Redix, command)

  defp passed_in_burst(call) do
    tasks = for n <- 1..3_000, do: Task.async(fn -> call.(n) end)
    Enum.count(Task.await_many(tasks, :infinity), &(&1 == :ok))
  end

  test "a struct that prints as another has its own key" do
    for wrap <- [& &1, &{:user, [&1]}, &%{&1 => 1}, &MapSet.new([&1]), &%Page{number: &1}] do
      [ann, bob] = for name <- ["ann", "bob"], do: wrap.(%Secret{value: name})
      Values.put(ann, 1)
      assert {Values.get(ann), Values.get(bob)} == {1, nil}
    end
  end

  test "a set is sorted" do
    assert Values.Key.term(MapSet.new(1..40)) == "MapSet.new([#{Enum.join(1..40, ", ")}])"
  end

  test "keys find what 0.3.0 stored" do
    for {key, text} <- [
          {:a, ":a"},
          {{"a", 1.5, nil, ~c"a"}, ~S|{"a", 1.5, nil, [97]}|},
          {%{b: 1..2, a: ~D[2030-01-01]}, "%{a: ~D[2030-01-01], b: 1..2}"},
          {{&String.upcase/1, ["a"]}, ~S|{&String.upcase/1, ["a"]}|},
          {%Page{number: 1}, "%Shop.Page{number: 1}"},
          {MapSet.new(["b", "a"]), ~S|MapSet.new(["a", "b"])|}
        ] do
      redis(["MSET", "values:1:#{text}", :erlang.term_to_binary(1), "values:1:#{text}:n", 2])
      assert {Values.get(key), Values.add(key, 0)} == {1, 2}
    end

    redis(["MSET", "counter:a", 1, "counter:2030-01-01", 2])
    assert {Counter.total(:a), Counter.total(~D[2030-01-01])} == {1, 2}
  end

  test "every template refuses a key that it cannot encode" do
    for call <- [&Values.get/1, &Limiter.check/1, &Slots.take(&1, 1, 1), &Slots.take(1, &1, 1)],
        key <- [nil, {%Secret{}, fn -> call end}, %Page{number: hd(Port.list())}] do
      assert_raise FunctionClauseError, fn -> call.(key) end
    end

    calls = [
      &Cart.items/1,
      &Cart.put(1, &1, 1),
      &Counter.add/1,
      &Lock.run(&1, fn -> :ran end),
      &Online.online/1,
      &Online.seen(1, &1),
      &Online.left(1, &1),
      &Room.start/1,
      &Scores.top(&1, 1),
      &Scores.add(1, &1, 1)
    ]

    for call <- calls, key <- [nil, ["a", "bc"], %Secret{}] do
      assert_raise FunctionClauseError, fn -> call.(key) end
    end
  end

  test "a new shape of the values keeps the counters" do
    Values.put("views", :old)
    Values.add("views", 7)

    [{next, _binary}] =
      File.read!("lib/shop/values.ex")
      |> String.replace("defmodule Shop.Values", "defmodule Shop.NextValues")
      |> String.replace("values:1:", "values:2:", global: false)
      |> Code.compile_string()

    assert {next.get("views"), next.add("views", 0)} == {nil, 7}
  end

  test "counters at zero leave no key, and large ones are exact" do
    for module <- [Counter, Values] do
      assert Enum.map([2, -3, 1, 0], &module.add("zero", &1)) == [2, -1, 0, 0]
      assert module.add("large", 2 ** 62 + 1) == 2 ** 62 + 1
    end

    assert redis(["KEYS", "*zero*"]) == []
  end

  test "a burst gets no more slots than the limit" do
    assert passed_in_burst(&Slots.take("burst", &1, 5)) == 5
  end

  test "a request waits past the timeout while Redis replies to others" do
    redis(["SET", "limiter:queued", 600])
    # Each BLPOP delays the commands behind it on the connection, as a long queue does.
    delay = fn -> Redix.command(Shop.Redix, ["BLPOP", "empty", "0.2"], timeout: 0) end
    redix = Process.whereis(Shop.Redix)
    :erlang.trace(redix, true, [:receive])

    checks =
      for _n <- 1..15 do
        delay.()
        check = Task.async(fn -> Limiter.check("queued") end)

        assert_receive {:trace, ^redix, :receive, {_cast, request}}
                       when hd(elem(request, 1)) == ["MULTI"]

        check
      end

    refute :ok in Task.await_many(checks, :infinity)
  end

  test "a burst without a connection passes with one warning" do
    Supervisor.terminate_child(Shop.Supervisor, Redix)
    on_exit(fn -> Supervisor.restart_child(Shop.Supervisor, Redix) end)
    {passed, log} = with_log(fn -> passed_in_burst(&Limiter.check/1) end)
    assert {passed, length(Regex.scan(~r/without a limit/, log))} == {3_000, 1}
  end
end
