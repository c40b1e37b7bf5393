defmodule Tickets.Prices do
  @moduledoc "What a seat costs: the rows in front cost more."

  alias Tickets.{Price, Repo}

  @doc "The price in a row of a concert."
  def of(concert_id, row) do
    {_status, price} =
      Cachex.fetch(:concerts, {:price, concert_id}, fn ->
        {:commit, Repo.get_by(Price, concert_id: concert_id, row: row)}
      end)

    price
  end

  @doc "Stores the price lists of the promoters, of which several may name one concert."
  def import_all(lists), do: lists |> Task.async_stream(&store/1) |> Stream.run()

  defp store(prices) do
    Repo.insert_all(Price, Enum.uniq_by(prices, &{&1.concert_id, &1.row}),
      on_conflict: :replace_all,
      conflict_target: [:concert_id, :row]
    )
  end

  @doc "Refreshes the overview of prices, on one node at a time."
  def refresh_overview do
    Repo.query!("SELECT pg_advisory_lock(1)")
    Repo.query!("REFRESH MATERIALIZED VIEW price_overview")
  after
    Repo.query!("SELECT pg_advisory_unlock(1)")
  end
end
