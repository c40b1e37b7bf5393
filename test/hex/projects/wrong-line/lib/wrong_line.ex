defmodule Shop.Job do
  use Ecto.Schema

  schema "jobs" do
    field(:state, :string)
  end
end

defmodule Shop.Bin do
  use Ecto.Schema

  schema "bins" do
    field(:count, :integer)
  end
end

defmodule Shop.Bins do
  import Ecto.Query

  # Correct: one atomic statement.
  def take(id),
    do: Shop.Repo.update_all(from(b in Shop.Bin, where: b.id == ^id), inc: [count: -1])
end

defmodule Shop.Jobs do
  # Wrong: trusts the state of the struct that it was given.
  def finish(%Shop.Job{} = job, bin_id) do
    if job.state == "open" do
      Shop.Bins.take(bin_id)
      job |> Ecto.Changeset.change(state: "done") |> Shop.Repo.update()
    else
      {:error, :not_open}
    end
  end
end
