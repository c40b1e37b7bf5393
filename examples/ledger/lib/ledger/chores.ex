defmodule Ledger.Chores do
  @moduledoc "Each chore runs once in the cluster."
  use Supervisor

  def start_link(_options), do: Supervisor.start_link(__MODULE__, nil, name: __MODULE__)

  @impl true
  def init(nil) do
    children = [
      {Highlander, Ledger.Interest},
      {Highlander, Ledger.Fees},
      {Highlander, Ledger.Reminders},
      {Highlander, Ledger.Archive}
    ]

    Supervisor.init(children, strategy: :one_for_one)
  end
end
