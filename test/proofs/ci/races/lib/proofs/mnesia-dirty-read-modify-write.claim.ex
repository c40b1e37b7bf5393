# Fails with: both calls succeed
defmodule Proofs.Seats do
  use Agent

  def start_link(_),
    do: Agent.start_link(fn -> :mnesia.create_table(:seat, attributes: [:id, :owner]) end)

  def taken, do: :mnesia.dirty_all_keys(:seat)

  def claim(seat_id, user) do
    case :mnesia.dirty_read(:seat, seat_id) do
      [] -> :mnesia.dirty_write({:seat, seat_id, user})
      [_] -> {:error, :taken}
    end
  end
end
