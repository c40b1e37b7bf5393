defmodule ExamplesTest do
  use ExUnit.Case
  alias Shop.{Account, Order, Refund, Repo, Session, User, Wallet}
  setup do: Ecto.Adapters.SQL.Sandbox.checkout(Repo)

  test "a new password" do
    user = Repo.insert!(%User{password_hash: User.hash("old"), sessions: [%Session{}]})
    Shop.Users.change_password(user, "old", "new")
    assert [] = Repo.all(Session)
  end

  test "a paid order" do
    Shop.Orders.pay(Repo.insert!(%Order{status: :open}).id)
    assert [_] = Repo.all(Oban.Job)
  end

  test "a webhook" do
    account = Repo.insert!(%Account{plan: "free"})
    Shop.Webhooks.handle("evt_1", account, "pro")
    assert %{plan: "pro"} = Repo.reload!(account)
  end

  test "a refund" do
    wallet = Repo.insert!(%Wallet{balance: 0})
    Shop.Refunds.pay(Repo.insert!(%Refund{wallet_id: wallet.id, amount: 5, status: :open}))
    assert %{balance: 5} = Repo.reload!(wallet)
  end

  test "an invoice" do
    args = %{order_id: Repo.insert!(%Order{status: :paid}).id}
    assert {:ok, _} = Oban.Testing.perform_job(Shop.Invoicer, args, repo: Repo)
  end

  test "a customer" do
    Mox.expect(Shop.PaymentsMock, :create_customer, fn _, _ -> {:ok, %{id: "cus_1"}} end)
    account = Repo.insert!(%Account{email: "ann@example.com"})
    assert %{customer_id: "cus_1"} = Shop.Billing.ensure_customer(account)
  end
end
