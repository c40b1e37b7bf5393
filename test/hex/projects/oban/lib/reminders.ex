defmodule Shop.Reminder do
  use Oban.Worker

  @impl true
  def perform(_job), do: :ok
end

defmodule Shop.Reminders do
  def unique(user) do
    {:ok, _} = %{user: user} |> Shop.Reminder.new(unique: [period: :infinity]) |> Oban.insert()
    :ok
  end

  def unless_queued(user) do
    unless Shop.Repo.get_by(Oban.Job, args: %{user: user}) do
      %{user: user} |> Shop.Reminder.new() |> Oban.insert!()
    end

    :ok
  end
end
