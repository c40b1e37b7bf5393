defmodule ObanJobsTest do
  use ExUnit.Case

  alias Shop.{Event, Job}

  test "each committed job runs, also beside one with the same id" do
    Shop.Repo.transaction(fn -> Job.enqueue(0) && Shop.Repo.rollback(:no) end)
    Shop.Repo.transaction(fn -> Job.enqueue(1) && Job.enqueue(1) end)
    assert %{success: 2, failure: 0} = Oban.drain_queue(queue: :default)
  end

  test "a committed event is retried only for the receiver that failed" do
    Shop.Repo.transaction(fn -> Event.publish(0, %{}, ["a"]) && Shop.Repo.rollback(:no) end)
    Shop.Repo.transaction(fn -> Event.publish(1, %{}, ["a", "b"]) end)
    Process.put("b", {:error, :down})
    assert %{success: 1, failure: 1} = Oban.drain_queue(queue: :default)
    assert %{success: 1, failure: 0} = Oban.drain_queue(queue: :default, with_scheduled: true)
  end

  test "an event is kept until its delivery is written" do
    [job] = Shop.Unwritten.publish(1, %{}, ["a"])
    Oban.drain_queue(queue: :default)
    assert Shop.Repo.delete!(Shop.Repo.reload!(job)).state == "retryable"
  end

  test "a job is kept until its work is written" do
    {:ok, job} = Shop.UnwrittenJob.enqueue(1)
    Oban.drain_queue(queue: :default)
    assert Shop.Repo.delete!(Shop.Repo.reload!(job)).state == "retryable"
  end
end
