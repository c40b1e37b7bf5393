version 2

alias Shop.Counters

race "passed: a pool of one runs one transaction at a time" do
  a Counters.in_transaction(Shop.Relative)
end

race "passed: a rollback journal" do
  a Counters.write_first(Shop.Absolute)
end

race "passed: immediate by default" do
  a Counters.in_transaction(Shop.Uri)
end

race "passed: a timeout that is set by a pragma" do
  a Counters.write_first(Shop.Init)
end

race "passed: a virtual table in a transaction that writes first" do
  setup do: item = Shop.Repo.insert!(%Shop.Item{stock: 2})
  a Shop.Sound.write_first(item.id)
end

race "failed: a deferred transaction is busy" do
  a Counters.in_transaction(Shop.Url)
end

race "failed: in memory" do
  a Counters.add(Shop.Memory)
end

race "failed: a connection without a Repo" do
  setup do
    Counters.reset(System.fetch_env!("DATA") <> "/absolute.db")
    %{rows: [[41]]} = Shop.Absolute.query!("SELECT count FROM counters")
  end

  a Counters.add(Shop.Absolute)
end
