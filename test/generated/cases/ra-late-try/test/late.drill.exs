version(6)

alias Shop.Stock

drill "an order that was told :sold_out holds no stock" do
  steps timeout: "4m" do
    on(:a, Stock.Raft.form(), timeout: "60s")
    wait_until(on(:a, lead(), timeout: "20s"))
    wait_until(on(:a, Stock.reserve(0, :seat, 1), timeout: "20s") == {:error, :sold_out})
    # An older leader would forget this refusal, so it does not settle the first try.
    assert on(:a, refuse_retry(Stock.Raft, :command, [2, :missing]), timeout: "30s") == {:error, :unknown}
    assert on(:a, refuse_retry(Stock, :reserve, [1, :seat, 1]), timeout: "30s") == {:error, :sold_out}
    wait_until(on(:a, Stock.deliver("first", :seat, 1), timeout: "20s") == :ok)

    wait_until(on(:a, lead() and send_first_try(), timeout: "20s"))
    wait_until(on(:a, Stock.deliver("second", :seat, 1), timeout: "20s") == :ok)
    wait_until(on(nodes(), Stock.available(:seat) == {:ok, 2}, timeout: "20s"))
    # A new call is no retry.
    assert on(:a, Stock.reserve(1, :seat, 2), timeout: "20s") == :ok
  end
end

def lead do
  me = {:stock, node()}
  {:ok, _members, leader} = :ra.members(me)
  if leader != me, do: :ra.transfer_leadership(leader, me)
  leader == me
end

# Takes the first try from the leader's mailbox, as if a link held it, and keeps it for later.
def refuse_retry(module, function, arguments) do
  :erlang.trace_pattern({:ra, :aux_command, 2}, true, [:local])
  :sys.suspend(:stock)
  order = Task.async(fn -> receive do: (:go -> apply(module, function, arguments)) end)
  :erlang.trace(order.pid, true, [:call, :set_on_spawn])
  send(order.pid, :go)
  receive do: ({:trace, _pid, :call, {:ra, :aux_command, [_leader, try]}} -> :persistent_term.put(:first_try, try))
  :sys.replace_state(:stock, &drop_try/1)
  :sys.resume(:stock)
  Task.await(order, 20_000)
end

def drop_try(state) do
  receive do: ({:"$gen_call", _from, {_aux, {:try, _id, _command, _caller}}} -> state)
end

def send_first_try do
  {:try, id, command, _caller} = :persistent_term.get(:first_try)
  :ra.aux_command({:stock, node()}, {:try, id, command, self()}) == :ok
end
