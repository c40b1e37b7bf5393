version(6)

alias MyApp.Thing

# Not promised: one holder in a partition. Add `:cut` to see both sides take the lock.
# A node that has booted and not yet connected is such a side.
drill "the lock has one holder while the nodes are connected" do
  scenarios([:kill, :rolling])

  # A file stands in for the resource: the nodes of a drill share a machine.
  setup do
    file = Path.join(System.tmp_dir!(), "thing-drill")
    File.write!(file, :erlang.term_to_binary([]))
  end

  write do
    if Node.list() == [],
      do: {:error, :not_connected},
      else: Thing.run(:drill, fn -> append(file, i) end)
  end

  observe do
    read(file)
  end
end

drill "a nested call does not release the lock" do
  steps do
    on(:a, spawn(fn -> hold() end))
    wait_until(on(:a, Process.whereis(:drill_work) != nil))
    assert on(:b, try_lock()) == {:error, :busy}
    on(:a, send(:drill_work, :finish))
    wait_until(on(:b, try_lock()) == {:ok, :ran})
  end
end

def hold do
  Thing.run(:held, fn ->
    {:ok, :ran} = try_lock()
    Process.register(self(), :drill_work)
    receive do: (:finish -> :ok)
  end)
end

def try_lock, do: Thing.run(:held, fn -> :ran end)

def read(file), do: :erlang.binary_to_term(File.read!(file))

# Two holders at once would lose one of their updates.
def append(file, i) do
  list = read(file)
  Process.sleep(20)
  File.write!("#{file}.#{i}", :erlang.term_to_binary([i | list]))
  File.rename!("#{file}.#{i}", file)
end
