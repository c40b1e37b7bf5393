# Tests the modules in ./page.exs against the server that PGHOST and PGPORT name.
{:ok, _} = Application.ensure_all_started([:ecto_sql, :postgrex, :phoenix_pubsub])
ExUnit.start(assert_receive_timeout: 30_000)

defmodule Shop.Repo do
  use Ecto.Repo, otp_app: :shop, adapter: Ecto.Adapters.Postgres
end

defmodule Shop.Wallet do
  use Ecto.Schema
  import Ecto.Changeset

  schema "wallets" do
    field(:balance, :integer)
    timestamps()
  end

  @spec changeset(%__MODULE__{}, map()) :: Ecto.Changeset.t()
  def changeset(wallet, attrs) do
    wallet |> cast(attrs, [:balance]) |> validate_number(:balance, greater_than_or_equal_to: 0)
  end
end

defmodule Shop.Payment do
  use Ecto.Schema

  schema "payments" do
    field(:wallet_id, :id)
    field(:amount, :integer)
    field(:status, Ecto.Enum, values: [:pending, :credited], default: :pending)
  end
end

Code.require_file("page.exs")

defmodule LostUpdatePageTest do
  use ExUnit.Case
  alias Shop.{Mistake, Payment, Repo, Wallet, Wallets}

  setup_all do
    server = [
      hostname: System.fetch_env!("PGHOST"),
      port: String.to_integer(System.fetch_env!("PGPORT")),
      username: System.fetch_env!("PGUSER"),
      password: System.fetch_env!("PGPASSWORD")
    ]

    start_supervised!({Repo, server ++ [database: "postgres", pool_size: 4, log: false]})
    start_supervised!({Phoenix.PubSub, name: Shop.PubSub})

    Repo.query!(
      "CREATE TABLE wallets (id serial, balance int, inserted_at timestamp, updated_at timestamp)"
    )

    Repo.query!("CREATE TABLE payments (id serial, wallet_id int, amount int, status text)")
    :ok
  end

  setup do
    %{id: Repo.insert!(%Wallet{balance: 100, updated_at: ~N[2020-01-01 00:00:00]}).id}
  end

  test "the mistake loses a withdrawal", %{id: id} do
    assert [ok: _, ok: _] = twice(id, fn -> Mistake.withdraw(id, 30) end)
    assert balance(id) == 70
  end

  test "the locking getter keeps both withdrawals", %{id: id} do
    assert [ok: _, ok: _] = twice(id, fn -> Wallets.withdraw(id, 30) end)
    assert balance(id) == 40
  end

  test "the second caller validates the new balance", %{id: id} do
    assert [error: %Ecto.Changeset{}, ok: _] = twice(id, fn -> Wallets.withdraw(id, 70) end)
    assert balance(id) == 30
  end

  test "the Multi keeps both deposits, and broadcasts each", %{id: id} do
    Phoenix.PubSub.subscribe(Shop.PubSub, "wallet:#{id}")
    assert [ok: _, ok: _] = twice(id, fn -> Wallets.deposit(id, 10) end)
    assert balance(id) == 120
    assert_receive {:updated, %{balance: 110}}
    assert_receive {:updated, %{balance: 120}}
  end

  test "the Multi broadcasts after its commit, and not after a rollback", %{id: id} do
    Phoenix.PubSub.subscribe(Shop.PubSub, "wallet:#{id}")
    :telemetry.attach(:ends, [:shop, :repo, :query], &__MODULE__.report_end/4, self())
    on_exit(fn -> :telemetry.detach(:ends) end)
    assert {:error, %Ecto.Changeset{}} = Wallets.deposit(id, -200)
    assert {:ok, wallet} = Wallets.deposit(id, 10)

    assert Process.info(self(), :messages) ==
             {:messages, ["rollback", "commit", {:updated, wallet}]}
  end

  test "a payment that is delivered twice is credited once", %{id: id} do
    payment = Repo.insert!(%Payment{wallet_id: id, amount: 10})
    assert [ok: :already_credited, ok: %Wallet{}] = twice(id, fn -> Wallets.credit(payment) end)
    assert balance(id) == 110
  end

  test "update_all does not overdraw, and skips updated_at", %{id: id} do
    assert [:ok, :ok] = twice(id, fn -> Wallets.debit(id, 20) end)
    assert [:ok, {:error, :insufficient_funds}] = twice(id, fn -> Wallets.debit(id, 40) end)
    assert %{balance: 20, updated_at: ~N[2020-01-01 00:00:00]} = Repo.get!(Wallet, id)
  end

  @spec report_end(list(), map(), map(), pid()) :: term()
  def report_end(_event, _times, %{query: query}, test) do
    if query in ["commit", "rollback"], do: send(test, query)
  end

  defp balance(id), do: Repo.get!(Wallet, id).balance

  # Returns the sorted results of two callers. The wallet stays locked until both wait, so they always overlap.
  defp twice(id, call) do
    {:ok, callers} =
      Repo.transaction(fn ->
        Repo.query!("SELECT 1 FROM wallets WHERE id = $1 FOR UPDATE", [id])
        callers = [Task.async(call), Task.async(call)]
        await_two_waiting()
        callers
      end)

    callers |> Task.await_many(:infinity) |> Enum.sort()
  end

  # PostgreSQL sends no event when a statement starts to wait.
  defp await_two_waiting do
    %{rows: [[waiting]]} = Repo.query!("SELECT count(*) FROM pg_locks WHERE NOT granted")
    if waiting < 2, do: await_two_waiting()
  end
end
