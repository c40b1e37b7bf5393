# Calls that a crash damages, each beside its fixed twin. `# NAME` marks the line of a finding.
defmodule Shop do
  alias Shop.{Account, Archive, Repo}

  def subscribe(id, event) do
    if claim(event) do # subscribe
      sql("UPDATE accounts SET plan = 'pro' WHERE id = $1", [id])
    end

    :ok
  end

  def subscribe_atomically(id, event) do
    Repo.transaction(fn ->
      if claim(event),
        do: Repo.transaction(fn -> sql("UPDATE accounts SET plan = 'pro' WHERE id = $1", [id]) end)
    end)
  end

  def subscribe_marking_last(id, event) do
    if sql("SELECT 1 FROM events WHERE key = $1", [event]) == 0 do
      token = Base.encode16(:crypto.strong_rand_bytes(8))
      sql("UPDATE accounts SET plan = 'pro', token = $2 WHERE id = $1", [id, token])
      claim(event)
    end

    :ok
  end

  def refund(%Account{plan: "free", id: id}) do
    sql("UPDATE accounts SET balance = balance + 5 WHERE id = $1", [id]) # refund
    sql("UPDATE accounts SET plan = 'refunded' WHERE id = $1", [id])
    :ok
  end

  def refund(_account), do: {:error, :refunded}

  def close(id) do
    closing = "UPDATE accounts SET plan = 'closed' WHERE id = $1 AND plan <> 'closed'"

    with {:ok, 1} <- Repo.transaction(fn -> sql(closing, [id]) end) do # close
      for n <- 1..6, do: sql("INSERT INTO notes (account, n) VALUES ($1, $2)", [id, n])
      :ok
    end
  end

  def transfer(from, to) do
    sql("UPDATE accounts SET balance = balance - 5 WHERE id = $1", [from]) # transfer
    sql("UPDATE accounts SET balance = balance + 5 WHERE id = $1", [to])
    :ok
  end

  # It is meant to be repeated.
  def note(id) do
    sql("INSERT INTO notes (account, n) VALUES ($1, 0)", [id])
    sql("UPDATE accounts SET balance = balance + 1 WHERE id = $1", [id])
    :ok
  end

  def rename(id) do
    if sql("UPDATE accounts SET plan = 'new' WHERE id = $1 AND plan <> 'new'", [id]) == 1 do # rename
      sql("INSERT INTO audit_logs (account) VALUES ($1)", [id])
    end

    :ok
  end

  # The transaction does not hold what the other Repo writes.
  def archive(id) do
    Repo.transaction(fn ->
      if sql("UPDATE accounts SET plan = 'gone' WHERE id = $1 AND plan <> 'gone'", [id]) == 1 do
        Archive.query!("INSERT INTO notes (account, n) VALUES ($1, 0)", [id]) # archive
        :ok
      end
    end)
  end

  # The retry skips the row if the dead call still holds it.
  def archive_once(id) do
    Repo.transaction(fn ->
      free = "SELECT 1 FROM accounts WHERE id = $1 AND plan <> 'gone' FOR UPDATE SKIP LOCKED"

      if sql(free, [id]) == 1 do
        sql("UPDATE accounts SET plan = 'gone' WHERE id = $1", [id])
        Archive.query!("INSERT INTO events (key) VALUES ('gone') ON CONFLICT DO NOTHING", [])
        :ok
      end
    end)
  end

  # A task that outlived the call would finish the work.
  def subscribe_in_task(id, event) do
    {:ok, task} = Task.start(fn -> subscribe(id, event) end)
    monitor = Process.monitor(task)
    receive do: ({:DOWN, ^monitor, _, _, _} -> :ok)
  end

  defp claim(event), do: sql("INSERT INTO events (key) VALUES ($1) ON CONFLICT DO NOTHING", [event]) == 1
  defp sql(text, values), do: Repo.query!(text, values).num_rows
end
