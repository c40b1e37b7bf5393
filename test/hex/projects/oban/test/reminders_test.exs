defmodule RemindersTest do
  use ExUnit.Case
  setup do: Ecto.Adapters.SQL.Sandbox.checkout(Shop.Repo)

  test "a unique job" do
    assert :ok = Shop.Reminders.unique("ann")
    assert [_] = Shop.Repo.all(Oban.Job)
  end

  test "a job unless there is one" do
    assert :ok = Shop.Reminders.unless_queued("ann")
    assert [_] = Shop.Repo.all(Oban.Job)
  end
end
