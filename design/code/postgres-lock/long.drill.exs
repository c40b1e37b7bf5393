version(6)

alias MyApp.Thing

# Not promised: one holder in the seconds after Postgres has ended a session.
drill "the lock has one holder, also during a cut" do
  scenarios([:cut, :database_cut, :kill, :rolling])

  # A file stands in for the resource: the nodes of a drill share a machine.
  setup do
    file = Path.join(System.tmp_dir!(), "thing-drill")
    File.write!(file, :erlang.term_to_binary([]))
  end

  write do
    Thing.run("drill", fn -> append(file, i) end)
  end

  observe do
    read(file)
  end
end

drill "work that traps exits stops when its session ends" do
  steps do
    on(:a, spawn(fn -> hold() end))
    wait_until(on(:a, working?()))
    on(:b, lose("thing:drill-held"))
    wait_until(on(:a, not working?()))
  end
end

def hold, do: Thing.run("drill-held", fn -> work_forever() end)

def lose(name) do
  sql = """
  SELECT pg_terminate_backend(pid) FROM pg_locks JOIN pg_database ON oid = database
  WHERE datname = current_database() AND locktype = 'advisory'
  AND (classid::bigint << 32 | objid::bigint) = hashtextextended($1, 0)
  """

  MyApp.Repo.query!(sql, [name])
end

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
