defmodule Netsplit.Database.SQLite do
  @moduledoc "Creates, queries and deletes the scratch files of SQLite, with the application's driver."

  @compile {:no_warn_undefined, [Ecto.Type, Exqlite.Connection, Exqlite.Sqlite3]}

  alias Exqlite.Sqlite3
  alias Netsplit.Database.SQLite.{Query, Target}

  # A restore neither follows nor checks references, and waits for a killed call's rollback.
  @own [foreign_keys: :off, busy_timeout: 20_000]

  @doc "Creates `file`, and keeps it open. It is deleted when the control channel closes."
  @spec create(%{repo: String.t(), file: Path.t()}) :: nil
  def create(%{repo: name, file: file}) do
    Netsplit.Control.before_halt(fn ->
      for suffix <- ["", "-wal", "-shm", "-journal"], do: :prim_file.delete(file <> suffix)
    end)

    # The key of an encrypted file and the extensions are the Repo's. WAL is the adapter's default.
    options =
      Module.concat([name]).config()
      |> Keyword.take([:key, :custom_pragmas, :load_extensions, :journal_mode, :auto_vacuum])
      |> Keyword.put_new(:journal_mode, :wal)
      |> Keyword.merge(@own)
      |> Target.put(%{addresses: [], database: file})

    case Exqlite.Connection.connect(options) do
      {:ok, %{db: db}} ->
        {:ok, prepared} = Agent.start(fn -> [] end)

        :persistent_term.put({__MODULE__, file}, %{db: db, inode: inode(file), prepared: prepared})

      {:error, error} ->
        raise error
    end

    execute(%{file: file, sql: "PRAGMA ignore_check_constraints = ON"})
  end

  @doc "Returns the one value of a query."
  @spec query(%{file: Path.t(), sql: String.t()}) :: term
  def query(%{file: file, sql: sql}) do
    %{db: db, prepared: prepared} = connection(file)
    result = Agent.get_and_update(prepared, &Query.value(db, sql, &1), :infinity)
    with {:error, reason} <- result, do: raise(to_string(reason))
  end

  @doc "Runs statements in one transaction."
  @spec execute(%{file: Path.t(), sql: String.t()}) :: nil
  def execute(%{file: file, sql: sql}) do
    %{db: db} = connection(file)

    with {:error, reason} <- Sqlite3.execute(db, "BEGIN IMMEDIATE; #{sql}; COMMIT") do
      Sqlite3.execute(db, "ROLLBACK")
      raise to_string(reason)
    end

    nil
  end

  # The connection would go on with the deleted file, and see none of the application's rows.
  defp connection(file) do
    connection = :persistent_term.get({__MODULE__, file})
    if inode(file) != connection.inode, do: raise("The file was deleted or replaced.")
    connection
  end

  defp inode(file) do
    with {:ok, info} <- :prim_file.read_file_info(file), do: File.Stat.from_record(info).inode
  end

  @doc "SQLite has no booleans, times or UUIDs. The application's schemas tell which columns hold them."
  @spec types(map) :: [%{table: String.t(), column: atom, type: atom}]
  def types(_) do
    for module <- Netsplit.Node.modules(),
        Netsplit.Database.exports?(module, __schema__: 1, __schema__: 2),
        column <- columns(module),
        do: column
  end

  defp columns(schema) do
    for table when is_binary(table) <- [schema.__schema__(:source)],
        field <- schema.__schema__(:fields),
        type when is_atom(type) <- [Ecto.Type.type(schema.__schema__(:type, field))],
        do: %{table: table, column: schema.__schema__(:field_source, field), type: type}
  rescue
    # The functions are not Ecto's.
    _ -> []
  end
end
