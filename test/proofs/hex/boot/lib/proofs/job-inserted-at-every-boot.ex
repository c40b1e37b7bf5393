# Fails with: "job-inserted-at-every-boot" does not become true
defmodule Proofs.Reindex do
  use Oban.Worker, queue: :search

  @impl true
  def perform(_job), do: :ok
end

defmodule Proofs.Startup do
  use GenServer

  def start_link(_), do: GenServer.start_link(__MODULE__, nil)
  def jobs, do: Proofs.Repo.all(Oban.Job)

  @impl true
  def init(_) do
    Oban.insert!(Proofs.Reindex.new(%{}))
    {:ok, nil}
  end
end
