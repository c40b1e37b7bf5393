version(5)

alias Shop.{Chat, Copies, Room, Settings}

drill "a full link stops no caller, and the other nodes hear of changes" do
  steps do
    on(:c, Room.call(1, {:put, 1, 1}))
    on([:a, :b], listen())
    assert on(:b, read(:old)) == {nil, :old}
    cut(:c, traffic: true)

    assert on(:a, in_time(fn -> Settings.put(:key, 1) end)) == {:ok, :ok}
    assert on(:a, in_time(fn -> Copies.invalidate(:key) end)) == {:ok, :ok}
    assert on(:a, in_time(fn -> Chat.post(1, 1, "hello") end)) == {:ok, :ok}
    wait_until(on(:b, read(:new)) == {1, :new})
    wait_until(on([:a, :b], :persistent_term.get(:posted, false)) == [true, true])
    assert on(:a, in_time(fn -> call_room() end)) == {:ok, {:erpc, :timeout}}
  end
end

def read(source), do: {Settings.get(:key), Copies.get(:key, fn _key -> source end)}
def in_time(call), do: Task.yield(Task.async(call), 8_000)

def call_room do
  Room.call(1, {:get, 1})
catch
  :error, reason -> reason
end

def listen do
  {:ok, agent} = Agent.start(fn -> Chat.subscribe(1) end)

  Agent.cast(agent, fn :ok ->
    receive(do: ({:posted, 1} -> :persistent_term.put(:posted, true)))
  end)
end
