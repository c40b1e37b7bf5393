defmodule CrashesTest do
  use ExUnit.Case
  use Oban.Testing, repo: Shop.Repo
  alias Shop.{Jobs, Order, Orders, Repo}

  setup do
    :ok = Ecto.Adapters.SQL.Sandbox.checkout(Repo)
    Mox.stub(Shop.BankMock, :create_customer, fn _, _ -> {:ok, "cus_1"} end)
    Mox.stub(Shop.BankMock, :get_customer, fn _ -> {:ok, "cus_1"} end)
    %{order: Repo.insert!(%Order{})}
  end

  for name <- ~w(pay pay_atomically ship offer register register_with_key register_with_new_key look_up)a do
    test "#{name}", %{order: order} do
      assert {:ok, _} = Orders.unquote(name)(order)
    end
  end

  test "a job that runs inline" do
    assert {:ok, _} = Orders.place()
  end

  test "perform_job", %{order: order} do
    assert {:ok, _} = perform_job(Jobs.Charge, %{id: order.id})
  end

  test "jobs that the test builds", %{order: order} do
    for worker <- [Jobs.ChargeByJob, Jobs.ChargeOnce],
        do: assert({:ok, _} = worker.perform(%Oban.Job{args: %{"id" => order.id}}))
  end

  test "a drained queue", %{order: order} do
    Oban.Testing.with_testing_mode(:manual, fn ->
      Oban.insert!(Jobs.Drained.new(%{id: order.id}))
      assert %{success: 1} = Oban.drain_queue(queue: :default)
    end)
  end

  for worker <- [Jobs.Daily, Jobs.Often, Jobs.Unique, Jobs.InTask] do
    test "#{worker}", %{order: order} do
      assert {:ok, _} = perform_job(unquote(worker), %{id: order.id})
    end
  end

  test "a backlog" do
    Repo.insert!(%Order{})
    assert {:ok, _} = perform_job(Jobs.Backlog, %{})
  end
end
