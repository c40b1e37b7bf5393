# A comment marks the line of each finding.
defmodule Shop.Jobs.Notify do
  use Oban.Worker

  def perform(%Oban.Job{args: %{"id" => id}}) do
    {:ok, _} = Shop.Mailer.notify(id) # info race-done-twice
    :ok
  end
end

defmodule Shop.Jobs.Reward do
  use Oban.Worker
  import Ecto.Query

  def perform(%Oban.Job{args: %{"id" => id}}) do
    Shop.Repo.update_all(where(Shop.Order, id: ^id), inc: [points: 5]) # error race-done-twice
    :ok
  end
end

defmodule Shop.Jobs.Charge do
  use Oban.Worker, max_attempts: 5

  def perform(%Oban.Job{args: %{"id" => id}, attempt: attempt}) do
    fee = %Shop.Fee{order_id: id, key: "#{id}/#{attempt}"}
    Shop.Repo.insert(fee, on_conflict: :nothing) # error race-done-twice
  end
end

defmodule Shop.Jobs.ChargeByJob do
  use Oban.Worker

  def perform(%Oban.Job{args: %{"id" => id}} = job),
    do: Shop.Repo.insert(%Shop.Fee{order_id: id, key: job.id && "#{job.id}"}, on_conflict: :nothing)
end

defmodule Shop.Jobs.ChargeOnce do
  use Oban.Worker, max_attempts: 1
  def perform(%Oban.Job{args: %{"id" => id}}), do: Shop.Repo.insert(%Shop.Fee{order_id: id})
end

defmodule Shop.Jobs.Drained do
  use Oban.Worker

  def perform(%Oban.Job{args: %{"id" => id}}),
    do: Shop.Repo.insert(%Shop.Fee{order_id: id}) # error race-done-twice
end

# Its second run goes on to another order.
defmodule Shop.Jobs.Backlog do
  use Oban.Worker
  import Ecto.Query

  def perform(_job) do
    Shop.Repo.transaction(fn ->
      next = from o in Shop.Order, where: o.status == "open", order_by: o.id, limit: 1
      order = Shop.Repo.one!(lock(next, "FOR UPDATE SKIP LOCKED"))
      Shop.Repo.update!(Ecto.Changeset.change(order, status: "billed"))
      Shop.Repo.insert!(%Shop.Fee{order_id: order.id})
    end)
  end
end

# Two runs at once both insert a fee. Those of `Daily` and `Unique` do not overlap.
defmodule Shop.Jobs.Often do
  use Oban.Worker
  def perform(%Oban.Job{args: %{"id" => id}}), do: charge(id)

  def charge(id),
    do: {:ok, Shop.Repo.get_by(Shop.Fee, order_id: id) || Shop.Repo.insert!(%Shop.Fee{order_id: id})}
end

defmodule Shop.Jobs.Daily do
  use Oban.Worker
  def perform(%Oban.Job{args: %{"id" => id}}), do: Shop.Jobs.Often.charge(id)
end

defmodule Shop.Jobs.Unique do
  use Oban.Worker, unique: [period: {1, :hour}]
  def perform(%Oban.Job{args: %{"id" => id}}), do: Shop.Jobs.Often.charge(id)
end

defmodule Shop.Jobs.InTask do
  use Oban.Worker

  def perform(%Oban.Job{args: %{"id" => id}}),
    do: Task.await(Task.async(fn -> {:ok, _} = Shop.Mailer.notify(id) end)) # info race-done-twice
end
