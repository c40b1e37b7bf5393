for repo <- [Shop.Relative, Shop.Absolute, Shop.Uri, Shop.Url, Shop.Memory] do
  defmodule repo, do: use(Ecto.Repo, otp_app: :shop, adapter: Ecto.Adapters.SQLite3)
end

defmodule Shop.Init do
  use Ecto.Repo, otp_app: :shop, adapter: Ecto.Adapters.SQLite3

  def init(_type, config), do: {:ok, Keyword.put(config, :database, System.fetch_env!("DATA") <> "/init.db")}
end

defmodule Shop.Counters do
  def add(repo) do
    %{rows: [[count]]} = repo.query!("SELECT count FROM counters")
    repo.query!("UPDATE counters SET count = ?", [count + 1])
    :ok
  end

  def in_transaction(repo, options \\ []), do: repo.transaction(fn -> add(repo) end, options)

  def write_first(repo) do
    repo.transaction(fn ->
      repo.query!("UPDATE counters SET count = count * 2")
      add(repo)
    end)
  end

  def reset(file) do
    {:ok, db} = Exqlite.Sqlite3.open(file)
    :ok = Exqlite.Sqlite3.execute(db, "UPDATE counters SET count = 41")
    Exqlite.Sqlite3.close(db)
  end
end
