# Fails with: "rows-wiped-at-start" does not become true
defmodule Proofs.Visitor do
  use Ecto.Schema

  schema "visitors" do
    field :node, :string
  end
end

defmodule Proofs.Online do
  use GenServer

  alias Proofs.{Repo, Visitor}

  def start_link(_), do: GenServer.start_link(__MODULE__, nil)
  def nodes, do: Enum.map(Repo.all(Visitor), & &1.node)

  @impl true
  def init(_) do
    Repo.delete_all(Visitor)
    {:ok, nil, {:continue, :visit}}
  end

  @impl true
  def handle_continue(:visit, _), do: {:noreply, Repo.insert!(%Visitor{node: to_string(node())})}
end
