version 1

alias Proofs.{Orders, Topic}

defp nodes_of_ra, do: Application.fetch_env!(:proofs, :ra_nodes)

defp run(name, machine, command) do
  ids = Enum.map(nodes_of_ra(), &{name, &1})
  {:ok, _started, []} = :ra.start_cluster(:default, name, {:module, machine, %{}}, ids)
  {:ok, :ok, _leader} = :ra.process_command(hd(ids), command)
end

drill "bugs of :ra that show in a cluster without faults" do
  nodes 3
  scenarios [:boot]
  settle "10s"

  setup do
    run(:orders, Orders, {:place, :tea})
    subscriber = Topic.subscriber()
    run(:topic, Topic, {:publish, subscriber, :sold})
  end

  eventually "ra-machine-side-effect", Topic.received(subscriber) == [:sold]

  eventually "ra-machine-nondeterministic",
             match?([[{:tea, %DateTime{}}]], Enum.uniq(Enum.map(nodes_of_ra(), &Orders.on/1)))
end
