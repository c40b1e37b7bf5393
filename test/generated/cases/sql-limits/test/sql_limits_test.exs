defmodule SqlLimitsTest do
  use ExUnit.Case
  import Callers
  alias Shop.{Claims, Places, Queue, Slots}

  test "one of two concurrent callers gets the only place" do
    for take <- [&Places.join/3, &Slots.take/3, &Queue.take/3] do
      assert {:waited, {:error, _full}} =
               overlap(fn -> take.(1, :a, 1) end, fn -> take.(1, :b, 1) end)
    end
  end

  test "a caller with an old snapshot is refused" do
    for take <- [&Places.join/3, &Slots.take/3, &Queue.take/3],
        level <- ["REPEATABLE READ", "SERIALIZABLE"] do
      assert_raise RuntimeError, ~r/needs a READ COMMITTED/, fn ->
        with_old_snapshot(level, fn -> take.(level, :a, 1) end, fn -> take.(level, :b, 1) end)
      end
    end
  end

  test "a new row that references a place or a claim does not block its holder" do
    {:ok, :joined} = Places.join(2, :a, 1)
    {:ok, fence} = Claims.take(2, :a, 600)

    sql(
      "CREATE TABLE notes (id text REFERENCES claims, by text, FOREIGN KEY (id, by) REFERENCES places)"
    )

    refer = fn -> sql("INSERT INTO notes VALUES ('2', 'a')") end
    assert overlap(refer, fn -> Places.join(2, :a, 1) end) == {:free, {:ok, :joined}}
    assert overlap(refer, fn -> Claims.write(2, fence, fn -> 1 end) end) == {:free, {:ok, 1}}
  end

  test "the time of a lease starts at the call, not with the transaction" do
    Shop.Repo.transaction(fn ->
      for {module, table} <- [{Claims, :claims}, {Slots, :slots}, {Queue, :queue}] do
        {:ok, _} = module.take(:late, :late, 60)

        assert sql("SELECT held_until > now() + '60 s' FROM #{table} WHERE id = 'late'") == [
                 [true]
               ]
      end
    end)
  end

  test "clean deletes only expired places, and waits for no caller" do
    for {module, table} <- [{Slots, :slots}, {Queue, :queue}] do
      sql("DELETE FROM #{table}")
      for client <- [:gone, :back, :live], do: {:ok, :taken} = module.take(client, :job, 1)
      sql("UPDATE #{table} SET held_until = now() - interval '1 s' WHERE client <> 'live'")
      assert overlap(fn -> module.take(:back, :job, 1) end, &module.clean/0) == {:free, 1}
      assert sql("SELECT client FROM #{table} ORDER BY client") == [["back"], ["live"]]
    end
  end
end
