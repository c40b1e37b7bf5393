version(6)

alias MyApp.Thing

# Not promised: one holder after a Redis failover, or while a VM is paused (`:freeze`). A drill
# cuts the links between nodes, not those to Redis, and writes to your local Redis.
drill "the lock has one holder, also during a cut" do
  scenarios([:cut, :kill, :rolling])

  # A file stands in for the resource: the nodes of a drill share a machine.
  setup do
    file = Path.join(System.tmp_dir!(), "thing-drill")
    File.write!(file, :erlang.term_to_binary([]))
  end

  write do
    Thing.run("drill", fn -> append(file, i) end, 3_000)
  end

  observe do
    read(file)
  end
end

drill "work that traps exits stops when its key is lost" do
  steps do
    on(:a, spawn(fn -> hold() end))
    wait_until(on(:a, working?()))
    on(:b, lose("thing:lock:drill-held"))
    wait_until(on(:a, not working?()))
  end
end

def hold, do: Thing.run("drill-held", fn -> work_forever() end)
def lose(name), do: Redix.command!(MyApp.Redix, ["DEL", name])

def work_forever do
  Process.flag(:trap_exit, true)
  Process.register(self(), :drill_work)
  Process.sleep(:infinity)
end

def working?, do: Process.whereis(:drill_work) != nil

def read(file), do: :erlang.binary_to_term(File.read!(file))

# Two holders at once would lose one of their updates.
def append(file, i) do
  list = read(file)
  Process.sleep(20)
  File.write!("#{file}.#{i}", :erlang.term_to_binary([i | list]))
  File.rename!("#{file}.#{i}", file)
end
