version 1

alias Proofs.{Peers, Scheduler, Spooler, Teller, Tokens}

defp in_request(fun), do: Task.await(Task.async(fun))

# An expression that raises on every node without a fault counts as a mistake in the drill.
defp attempt(fun) do
  fun.()
catch
  :error, reason -> {:error, reason}
end

drill "bugs that show in a cluster without faults" do
  nodes 2
  scenarios [:boot]
  settle "5s"

  eventually "child-uses-later-sibling", length(Spooler.printers()) == 1
  eventually "nodeup-without-node-list", Peers.all() == MapSet.new(Node.list())

  eventually "remote-process-alive",
             attempt(fn ->
               Enum.all?(Node.list(), &Scheduler.running?/1) and not Scheduler.running?(:none)
             end)

  eventually "pg-misuse" do
    missing = Node.list() -- Enum.map(Teller.enlisted(), &node/1)
    with :ok <- attempt(fn -> Enum.each(missing, &Teller.enlist/1) end), do: missing == []
  end

  # This process lives on after its request, as that of a connection does.
  eventually "global-lock-never-released" do
    user = make_ref()
    {:ok, _token} = Tokens.renew(user)
    in_request(fn -> Tokens.renew(user) end)
  end

  eventually "ets-table-ends-with-request" do
    conn = %{remote_ip: make_ref()}
    log_in = fn -> ProofsWeb.LoginController.create(conn, %{}).attempts end
    [in_request(log_in), in_request(log_in)] == [1, 2]
  end
end
