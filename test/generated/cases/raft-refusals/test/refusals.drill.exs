version(6)

alias Shop.{Raft, Store}

drill "a refusal is final, and a group of release c6be240 keeps its state" do
  steps timeout: "10m" do
    # A node runs the released code until it restarts.
    on(nodes(), load("machine"), timeout: "2m")
    on(:a, Store.Raft.form(), timeout: "1m")
    assert late_try(:store, :old) == :ok

    restart(:a)
    wait_until(on(:a, lead(:store), timeout: "30s"), timeout: "1m")
    assert late_try(:store, :mixed) == refusal()
    # b follows the same log with the released code.
    wait_until(on(:b, lead(:store), timeout: "30s"), timeout: "1m")
    assert next(:store, :mixed) == refusal()
    await_copies(:store, %{old: {1, 1}, mixed: {1, 0}})

    for name <- [:b, :c], do: restart(name)
    assert late_try(:store, :new) == refusal()
    await_copies(:store, %{old: {1, 1}, mixed: {1, 0}, new: {1, 0}})
  end
end

drill "the snippet's refusal is final, and a cluster of release c6be240 keeps its state" do
  steps timeout: "10m" do
    on(nodes(), load("snippet"), timeout: "2m")
    assert {:ok, _all, []} = on(:a, Raft.form(), timeout: "1m")
    wait_until(on(nodes(), machine_version() == 1), timeout: "1m")
    assert late_try(:my_cluster, :old) == :ok

    for name <- [:a, :b], do: restart(name)
    assert late_try(:my_cluster, :mixed) == :ok
    await_copies(:my_cluster, %{old: 1, mixed: 1})

    restart(:c)
    wait_until(on(nodes(), machine_version() == 2), timeout: "1m")
    assert late_try(:my_cluster, :new) == refusal()
    for name <- nodes(), do: restart(name)
    assert next(:my_cluster, :new) == refusal()
    await_copies(:my_cluster, %{old: 1, mixed: 1, new: 0})
  end
end

def refusal, do: {:error, {:invalid_command, KeyError}}

# A retry is refused, the key is created, and then the first try arrives. Returns its reply.
def late_try(group, key) do
  assert {:error, {:invalid_command, _reason}} = next(group, key)
  create = if group == :store, do: {:put, key, 0, 0}, else: {:put, key, 0}
  assert command(group, {:create, key}, create) in [:ok, {:ok, 1}]
  next(group, key)
end

def next(:store, key), do: command(:store, key, {:next, key})
def next(group, key), do: command(group, key, {:put, key, :next})

def command(group, id, command),
  do: wait_until(on(:a, reply(group, id, command), timeout: "30s"), timeout: "2m")

def reply(:store, id, command),
  do: with({:error, :unknown} <- Store.Raft.command(id, command), do: nil)

def reply(:my_cluster, id, command) do
  case Raft.command(id, command) do
    {:ok, reply} -> reply
    {:unknown, _reason} -> nil
  end
end

def load(name) do
  Code.put_compiler_option(:ignore_module_conflict, true)
  source = File.read!(Application.app_dir(:shop, "priv/c6be240/#{name}.exs"))
  # That release cannot log a command on `:ra` 3.3. Both effects write the same entry.
  length(Code.compile_string(String.replace(source, "{:append, ", "{:try_append, ")))
end

def machine_version, do: :ra_counters.overview({:my_cluster, node()}).effective_machine_version

# The whole state, with the remembered replies.
def await_copies(group, data) do
  wait_until(match?([%{data: ^data} = same, same, same], for(name <- nodes(), do: on(name, copy(group)))))
end

def copy(group) do
  {:ok, {_index, state}, _leader} = :ra.local_query({group, node()}, {:maps, :merge, [%{}]})
  state
end

def lead(group) do
  {:ok, _servers, leader} = :ra.members({group, node()})
  :ra.transfer_leadership(leader, {group, node()}) == :already_leader
end
