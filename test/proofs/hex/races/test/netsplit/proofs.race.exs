version 1

# Each setup also matches what calls return one after another, so that an edit which does nothing fails it.

alias Proofs.{Account, Accounts, Lock, Locker, Lockers, Order, Orders, Part, Parts}
alias Proofs.{Plan, Plans, Prize, Prizes, Profile, Profiles, Purse, Purses, Repo, Tags, Wallet}

race "repo-read-modify-write" do
  setup do
    %{id: id} = Repo.insert!(%Account{balance: 0})
    {:ok, %{balance: 100}} = Accounts.deposit(id, 100)
    %{balance: 100} = Repo.get!(Account, id)
  end

  a Accounts.deposit(id, 1)
  b Accounts.deposit(id, 2)
end

race "repo-read-modify-write.guarded" do
  setup do
    %{id: id} = Repo.insert!(%Part{stock: 3})
    [{:ok, %{stock: 1}}, {:error, :sold_out}] = [Parts.take(id, 2), Parts.take(id, 2)]
  end

  a Parts.take(id, 1)
end

race "repo-read-modify-write.transfer" do
  setup do
    [one, other] = for _ <- 1..2, do: Repo.insert!(%Purse{coins: 10}).id
    [{:ok, :done}, {:error, :too_few}] = for _ <- 1..2, do: Purses.transfer(one, other, 6)
    [4, 16] = for id <- [one, other], do: Repo.get!(Purse, id).coins
  end

  a Purses.transfer(one, other, 1)
  b Purses.transfer(other, one, 2)
end

race "repo-read-modify-write.map" do
  setup do
    %{id: id} = Repo.insert!(%Profile{settings: %{}})
    :ok = Profiles.put_setting(Repo.get!(Profile, id), "theme", "dark")
    %{settings: %{"theme" => "dark"}} = Repo.get!(Profile, id)
  end

  a Profiles.put_setting(Repo.get!(Profile, id), "language", "de")
  b Profiles.put_setting(Repo.get!(Profile, id), "zone", "UTC")
end

race "repo-read-modify-write.multi" do
  setup do
    Repo.insert!(%Prize{code: "mug", stock: 5})
    :ok = Prizes.draw("mug")
    %{stock: 4} = Repo.get!(Prize, "mug")
  end

  a Prizes.draw("mug")
end

race "repo-check-then-update" do
  setup do
    order = %Order{status: "paid", wallet_id: Repo.insert!(%Wallet{credits: 0}).id}
    [first, second] = [Repo.insert!(order).id, Repo.insert!(order).id]
    [{:ok, %{status: "refunded"}}, {:error, _}] = [Orders.refund(first), Orders.refund(first)]
    [%{credits: 10}] = Repo.all(Wallet)
  end

  a Orders.refund(second)
end

race "repo-check-then-update.claim" do
  setup do
    Enum.each(1..3, fn _ -> Repo.insert!(%Locker{}) end)
    {:ok, %{visitor_id: 1}} = Lockers.assign(1)
  end

  a Lockers.assign(2)
  b Lockers.assign(3)
end

race "repo-check-then-insert" do
  setup [%{id: id, name: "old"}, %{id: id}] = Enum.map(["old", "old"], &Tags.get_or_create/1)
  a Tags.get_or_create("new")
end

race "cache-cleared-on-one-node" do
  setup plan = Repo.insert!(%Plan{seats: 1})
  a :ok = Plans.resize(plan, 2)
  b Plans.get(plan.id)
  observe Plans.get(plan.id).seats
end

race "redis-lock-unsafe" do
  setup do
    Redix.command!(:redis, ["FLUSHALL"])
    [{:ok, "OK"}, {:error, :locked}] = [Lock.acquire(0, "ann"), Lock.acquire(0, "bob")]
  end

  a Lock.acquire(1, "ann")
  b Lock.acquire(1, "bob")
end
