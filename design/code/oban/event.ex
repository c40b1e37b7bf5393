defmodule MyApp.Thing do
  @moduledoc """
  Delivers an event to each receiver, with up to 20 attempts for each. Call it in the
  transaction that writes the data, so that both commit or neither does:

      MyApp.Thing.publish(Ecto.UUID.generate(), %{order: 1}, ["billing", "shipping"])

  Receivers may get an event twice or out of order. Each event has an id to compare.
  """

  use Oban.Worker, queue: :default, max_attempts: 20

  def publish(id, data, receivers) do
    jobs = for to <- receivers, do: new(%{id: id, data: data, to: to})
    # A statement has a limited number of parameters.
    jobs |> Enum.chunk_every(1_000) |> Enum.flat_map(fn jobs -> Oban.insert_all(jobs) end)
  end

  @impl true
  def perform(%Oban.Job{args: %{"id" => id, "data" => _data, "to" => receiver}}) do
    # Send it here, and return `:ok` only when the receiver confirms. Until then, Oban retries it.
    {:error, {:not_sent, receiver, id}}
  end

  # Less than `rescue_after`, or a slow delivery would run on two nodes at once.
  @impl true
  def timeout(_job), do: :timer.minutes(25)
end
