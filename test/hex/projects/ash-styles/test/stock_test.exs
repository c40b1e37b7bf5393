defmodule StockTest do
  use ExUnit.Case

  require Ash.Query

  alias Shop.{Account, Counter, Event, Member, Voucher}

  setup do: Ecto.Adapters.SQL.Sandbox.checkout(Shop.Repo)

  test "a code interface, with a tenant and an actor whose policy needs a calculation" do
    actor =
      Member |> Ash.Seed.seed!(%{email: "Ann@example.com", role: :admin}) |> Ash.load!(:admin?)

    options = [actor: actor, tenant: "north"]
    account = Ash.create!(Account, %{balance: 10}, options)
    assert %{balance: 7} = Shop.Stock.withdraw!(account, 3, options)
    assert 6 = account |> Ash.reload!(options) |> Shop.Stock.pay_fee(options)
  end

  test "a form" do
    form = AshPhoenix.Form.for_create(Member, :register)
    assert {:ok, member} = AshPhoenix.Form.submit(form, params: %{"email" => "bob@example.com"})
    assert {:error, _} = AshPhoenix.Form.submit(form, params: %{"email" => "bob@example.com"})
    assert :ok = Ash.destroy!(member)
  end

  test "a changeset that is changed after it is built" do
    assert {:ok, _} =
             Voucher
             |> Ash.Seed.seed!(%{})
             |> Ash.Changeset.for_update(:redeem)
             |> Ash.Changeset.set_context(%{till: 1})
             |> Ash.update()
  end

  test "a generic action" do
    event = Ash.Seed.seed!(Event, %{capacity: 1})
    assert :ok = Event |> Ash.ActionInput.for_action(:book, %{id: event.id}) |> Ash.run_action!()
  end

  test "bulk actions" do
    for _ <- 1..2, do: Ash.bulk_create!([%{value: 2}], Counter, :create)
    query = Ash.Query.filter(Counter, value > 1 and not is_nil(id))
    assert %{status: :success} = Ash.bulk_update!(query, :double, %{}, strategy: :stream)
  end

  test "an atomic action, by its id and in a function of the domain" do
    counter =
      Ash.Generator.generate(
        Ash.Generator.changeset_generator(Counter, :create, overrides: [value: 1])
      )

    assert {:ok, %{value: 2}} = Counter.add(counter.id)
    assert %{value: 4} = Shop.Stock.count_twice(counter)
  end

  test "many actions in a process whose dictionary is copied, as Oban does" do
    for _ <- 1..40, do: Counter |> Ash.Changeset.for_create(:create, %{}) |> Ash.create!()
    assert Process.info(self(), :dictionary) |> :erlang.external_size() < 100_000_000
  end

  test "an action in a Task, and a changeset that cannot be built again" do
    counter = Ash.Seed.seed!(Counter, %{})
    changeset = %{Ash.Changeset.for_update(counter, :reset) | timeout: 5_000}
    assert %{value: 0} = Ash.update!(changeset)
    assert %{value: 1} = Task.await(Task.async(fn -> Counter.add!(counter) end))
  end
end
