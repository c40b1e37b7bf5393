# Faulty on purpose: the test applies the edits that are offered.
defmodule Bank do
  def install do
    :mnesia.start()
    :mnesia.create_schema([node() | Node.list()])
  end

  def create do
    nodes = Application.fetch_env!(:bank, :mnesia_nodes)
    :mnesia.create_table(:accounts, attributes: [:id, :cents], disc_copies: nodes)
  end

  def deposit(id, amount) do
    [{:accounts, ^id, cents}] = :mnesia.dirty_read(:accounts, id)
    :mnesia.dirty_write({:accounts, id, cents + amount})
  end

  def withdraw(id, amount) do
    [{:accounts, ^id, cents}] = :mnesia.dirty_read({:accounts, id})
    left = cents - amount
    :mnesia.dirty_write(:accounts, {:accounts, id, left})
    {:ok, left}
  end

  def charge(id, fee) do
    :mnesia.async_dirty(fn ->
      [{:accounts, ^id, cents}] = :mnesia.read(:accounts, id)
      :mnesia.write({:accounts, id, cents - fee})
    end)
  end

  def refund(id, fee) do
    [{:accounts, ^id, cents}] = :mnesia.dirty_read(:accounts, id)
    :mnesia.transaction(fn -> :mnesia.write({:accounts, id, cents + fee}) end)
  end

  def start_groups, do: :pg.start(Bank.Groups)

  def enlist, do: :pg.join(Bank.Groups, :tellers, :global.whereis_name(:teller))

  def dismiss, do: :pg.leave(Bank.Groups, :tellers, :pg.get_members(Bank.Groups, :tellers))
end
