defmodule OutsideTest do
  use ExUnit.Case
  import Mox
  alias Shop.{BankMock, Order, Repo, Sound, Twice}

  defmodule FakeBank do
    @behaviour Shop.Bank
    def create_customer(_), do: {:ok, %{id: "cus_1"}}
    def find_customer(_), do: {:error, :not_found}
    def delete_customer(_), do: :ok
    def charge(_, _), do: {:ok, "ch_1"}
    def refund(_), do: :ok
    def get_rate(currency), do: if(currency == "EUR", do: 2, else: 3)
  end

  setup :verify_on_exit!

  setup do
    :ok = Ecto.Adapters.SQL.Sandbox.checkout(Repo)
    order = Repo.insert!(%Order{})
    %{order: order, id: order.id}
  end

  test "customer", %{order: order} do
    expect(BankMock, :create_customer, fn _ -> {:ok, %{id: "cus_1"}} end)
    assert {:ok, %{reference: "cus_1"}} = Twice.customer(order)
  end

  test "in a task", %{id: id} do
    stub_with(BankMock, FakeBank)
    assert :ok = Twice.charge_in_task(id)
  end

  test "in a server", %{id: id} do
    set_mox_global()
    expect(BankMock, :refund, fn _ -> :ok end)
    assert :ok = Twice.refund_in_server(id)
  end

  test "ship", %{id: id} do
    Req.Test.expect(Shop.Carrier, &Req.Test.transport_error(&1, :econnrefused))
    Req.Test.expect(Shop.Carrier, &Req.Test.json(Plug.Conn.put_status(&1, 201), %{id: "lb_1"}))
    assert :ok = Twice.ship(id)
  end

  test "harmless calls", %{id: id} do
    stub_with(BankMock, FakeBank)
    Req.Test.stub(Shop.Carrier, &Req.Test.text(&1, "fine"))
    assert {:ok, _} = Sound.harmless_then_index(id)
  end

  test "declined", %{id: id} do
    expect(BankMock, :charge, fn _, _ -> raise ArgumentError, "no such card" end)
    assert :ok = Sound.declined(id)
  end

  test "buy" do
    stub_with(BankMock, FakeBank)
    assert %Order{} = Sound.buy()
  end

  test "till", %{id: id} do
    Process.put({Shop.Tills, :till}, id)
    Logger.metadata(request_id: "abc")
    assert Shop.Tills.add(5)
  end

  for {module, name} <- [
        {Twice, :find_or_create},
        {Twice, :remind},
        {Twice, :digest},
        {Shop.Nudges, :nudge},
        {Sound, :with_key},
        {Sound, :claim_first},
        {Sound, :unique_job},
        {Sound, :locked},
        {Sound, :takes_back},
        {Sound, :compensates}
      ] do
    test "#{name}", %{id: id} do
      stub_with(BankMock, FakeBank)
      assert unquote(module).unquote(name)(id)
    end
  end
end
