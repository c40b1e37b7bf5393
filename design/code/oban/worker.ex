defmodule MyApp.Thing do
  @moduledoc """
  A job that any node may run. Enqueue it inside the transaction that makes it necessary.

      MyApp.Repo.transaction(fn ->
        order = MyApp.Repo.insert!(changeset)
        {:ok, _job} = MyApp.Thing.enqueue(order.id)
      end)

  If it fails or its node dies, it runs again, up to 10 attempts in all. So make `perform/1`
  idempotent, and pass an idempotency key to mail and payment providers.
  """

  # Cron skips a run while the last one still waits or runs.
  use Oban.Worker,
    queue: :default,
    max_attempts: 10,
    unique: [
      period: :infinity,
      keys: [:id],
      states: Oban.Job.states() -- [:completed, :cancelled, :discarded]
    ]

  @doc "Inserts a job to run now, or at a given time: `scheduled_at: ~U[2030-01-01 09:00:00Z]`."
  # Not unique: a job that is already running may have read the data before this change.
  def enqueue(id, options \\ []) do
    job = new(%{id: id}, [unique: false] ++ options)
    Oban.insert(job)
  end

  # Less than `rescue_after`, or a slow job would run on two nodes at once.
  @impl true
  def timeout(_job), do: :timer.minutes(25)

  @impl true
  def perform(%Oban.Job{args: %{"id" => id}}) do
    # Do the work here, and return `:ok`. Until then, Oban retries the job.
    {:error, {:not_written, id}}
  end
end
