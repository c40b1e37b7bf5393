defmodule Shop.Turns do
  alias Shop.Repo

  # In an idle pool of four, the unlock gets the connection of the lock.
  def waiting do
    Repo.query!("SELECT pg_advisory_lock(1)")
    for _ <- 1..2, do: Repo.aggregate("turns", :count)
    log()
    Repo.query!("SELECT pg_advisory_unlock(1)")
    :ok
  end

  def trying do
    if Repo.query!("SELECT pg_try_advisory_lock(2)").rows == [[true]] do
      log()
      Repo.query!("SELECT pg_advisory_unlock(2)")
      :ok
    else
      {:error, :busy}
    end
  end

  def checked_out, do: Repo.checkout(&waiting/0)

  defp log, do: Repo.insert_all("turns", [[at: 1]])
end
