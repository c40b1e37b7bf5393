version(6)

alias MyApp.Thing

# Not promised: one holder while a VM is paused (`:freeze`) or a clock jumps (`:clock`). The
# fencing token covers those. The lock of a node that is killed stays until it expires.
drill "the lock has one holder, also during a cut" do
  scenarios([:cut, :kill, :rolling])

  # A file stands in for the resource: the nodes of a drill share a machine.
  setup do
    Thing.Raft.form()
    file = Path.join(System.tmp_dir!(), "thing-drill")
    File.write!(file, :erlang.term_to_binary([]))
  end

  write do
    Thing.run("drill", fn _fence -> append(file, i) end)
  end

  observe do
    read(file)
  end
end

# Full links to the old leader block the election in `:ra`, until its node is declared down.
drill "a holder behind full links stops before the next one starts" do
  setup do
    Thing.Raft.form()
  end

  steps timeout: "5m" do
    wait_until(on(:a, free?("ready")))
    on(:a, spawn(fn -> hold() end))
    wait_until(on(:a, working?()))
    cut(:a, traffic: true)
    wait_until(on(:b, free?("held")), timeout: "2m")
    refute on(:a, working?())
    heal()
  end
end

def hold, do: Thing.run("held", fn _fence -> work_forever() end)
def free?(key), do: Thing.run(key, fn _fence -> :ran end) == {:ok, :ran}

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
