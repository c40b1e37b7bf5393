version(6)

alias Shop.{Move, Store, Thing}

drill "the backup and the copy keep every write of a rolling deploy" do
  steps timeout: "8m" do
    assert on(:a, Thing.form(), timeout: "60s") == :ok
    assert on(:a, fill(1_000), timeout: "60s") == {:atomic, :ok}

    acknowledged =
      Enum.flat_map([c: :a, b: :c, a: :b], fn {replaced, writer} ->
        stop(replaced)
        on(writer, start_writers(replaced))
        restart(replaced)
        wait_until(on(replaced, Thing.get(0) == {:ok, nil}, timeout: "20s"), timeout: "60s")
        on(writer, stop_writers(), timeout: "30s")
      end)

    assert acknowledged != []
    assert on(:a, Store.form(), timeout: "60s") == :ok
    first = on(:a, node())
    for other <- [:b, :c], do: assert(on(other, Store.join(first), timeout: "60s") == :ok)
    assert on(:a, Thing.update("1", fn _ -> :text end), timeout: "30s") == {:ok, :text}
    assert on(:a, :mnesia.backup(~c"shop.bup"), timeout: "60s") == :ok

    assert {:error, {:not_text, tuples}} = on(:a, Move.copy(:thing), timeout: "60s")
    assert acknowledged -- tuples == []
    assert {:error, {:colliding, [keys]}} = on(:a, Move.copy(:thing, &untuple/1), timeout: "60s")
    assert Enum.sort(keys) == [1, "1"]
    assert on(:a, Store.get_latest(2), timeout: "30s") == {:ok, nil}

    size = on(:a, :mnesia.table_info(:thing, :size))
    assert on(:a, Move.copy(:thing, &inspect/1), timeout: "3m") == {:ok, size}
    assert on(:b, Store.put(2, :newer), timeout: "30s") == :ok
    assert on(:a, Move.copy(:thing, &inspect/1), timeout: "3m") == {:error, {:not_copied, [2]}}
    on(:b, count_to(20), timeout: "60s")

    stop(nodes())
    restart(nodes())
    wait_until(on(nodes(), Store.get_latest(:count) == {:ok, 20}, timeout: "20s"), timeout: "90s")
    wait_until(on(nodes(), not_in_khepri(acknowledged) == []), timeout: "60s")

    wait_until(on(nodes(), Thing.get(0) == {:ok, nil}, timeout: "20s"), timeout: "90s")
    assert on(:a, :mnesia.restore(~c"shop.bup", []), timeout: "60s") == {:atomic, [:thing]}
    wait_until(on(nodes(), not_in_mnesia(acknowledged) == []), timeout: "60s")
  end
end

def fill(count) do
  :mnesia.sync_transaction(fn -> Enum.each(1..count, &:mnesia.write({:thing, &1, :crypto.strong_rand_bytes(200)})) end)
end

def start_writers(round), do: :persistent_term.put(:writers, for(writer <- 1..6, do: spawn(fn -> write({round, writer}, 1, []) end)))

def write(writer, number, keys) do
  keys = if Thing.update({writer, number}, fn _ -> :kept end) == {:ok, :kept}, do: [{writer, number} | keys], else: keys
  receive do: ({:stop, caller} -> send(caller, {:keys, keys})), after: (50 -> write(writer, number + 1, keys))
end

def stop_writers do
  Enum.flat_map(:persistent_term.get(:writers), fn writer ->
    send(writer, {:stop, self()})
    receive do: ({:keys, keys} -> keys)
  end)
end

def untuple(key), do: if(is_tuple(key), do: inspect(key), else: key)

def count_to(count) do
  1..count |> Task.async_stream(fn _ -> {:ok, _} = Move.update(:count, &((&1 || 0) + 1)) end, max_concurrency: 5, timeout: :infinity) |> Stream.run()
end

def not_in_khepri(keys), do: Enum.reject(keys, &(Store.get(inspect(&1)) == {:ok, :kept}))
def not_in_mnesia(keys), do: Enum.filter(keys, &(:mnesia.dirty_read(:thing, &1) == []))
