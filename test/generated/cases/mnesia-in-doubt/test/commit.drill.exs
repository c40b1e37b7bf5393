version(5)

alias Shop.Thing

drill "a node that is cut off during commits rejoins" do
  steps timeout: "6m" do
    assert on(:a, Thing.form(), timeout: "60s") == :ok
    writers = on(:b, for(key <- 1..10, do: spawn(fn -> write(key) end)))

    # Not every cut interrupts a commit in its last phase.
    wait_until(cut_in_doubt?(), timeout: "4m")
    on(:b, Enum.each(writers, &Process.exit(&1, :kill)))
    wait_until(on(:b, Thing.update(:late, fn _ -> true end)) == {:ok, true}, timeout: "60s")
    heal()
    wait_until(on(:a, Thing.get(:late)) == {:ok, true}, timeout: "40s")
  end
end

def cut_in_doubt? do
  heal()
  wait_until(on(:a, Thing.update(:early, & &1)) == {:ok, nil}, timeout: "60s")
  old = on(:a, Process.whereis(:mnesia_tm))
  cut(:a)
  wait_until(on(:a, restarted(old)), timeout: "60s") == :in_doubt
end

def restarted(old) do
  pid = Process.whereis(:mnesia_tm)

  cond do
    pid in [nil, old] -> nil
    :mnesia.system_info(:is_running) == :yes -> :running
    inspect(Process.info(pid, :current_stacktrace)) =~ "wait_for_decision" -> :in_doubt
    true -> nil
  end
end

def write(key) do
  Thing.update(key, fn _ -> true end)
  write(key)
end
