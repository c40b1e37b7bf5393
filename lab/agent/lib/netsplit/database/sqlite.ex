defmodule Netsplit.Database.SQLite do
  @moduledoc "Creates, queries and deletes the scratch files of SQLite, with the application's driver."

  @compile {:no_warn_undefined, [Ecto.Type, Exqlite.Connection, Exqlite.Sqlite3]}

  alias Exqlite.Sqlite3
  alias Netsplit.Database.SQLite.{Query, Target}

  # Restoring a snapshot must not cascade or check foreign keys, and may have to wait for the
  # rollback of a killed call.
  @lab_connection_options [foreign_keys: :off, busy_timeout: 20_000]

  @doc "Creates `file`, and keeps it open. It is deleted when the control channel closes."
  @spec create(%{repo: String.t(), file: Path.t()}) :: nil
  def create(%{repo: name, file: file}) do
    Netsplit.Control.before_halt(fn ->
      for suffix <- ["", "-wal", "-shm", "-journal"], do: :prim_file.delete(file <> suffix)
    end)

    # Use the Repo's encryption key and extensions. WAL is the adapter's default journal mode.
    options =
      Module.concat([name]).config()
      |> Keyword.take([:key, :custom_pragmas, :load_extensions, :journal_mode, :auto_vacuum])
      |> Keyword.put_new(:journal_mode, :wal)
      |> Keyword.merge(@lab_connection_options)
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

  @doc "Runs a query that selects a single value, and returns that value."
  @spec query(%{file: Path.t(), sql: String.t()}) :: term
  def query(%{file: file, sql: sql}) do
    %{db: db, prepared: prepared} = connection(file)
    result = Agent.get_and_update(prepared, &Query.select_value(db, sql, &1), :infinity)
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

  # Raises if the file was deleted or replaced: the connection would keep using the old file, and
  # miss the application's rows.
  defp connection(file) do
    connection = :persistent_term.get({__MODULE__, file})
    if inode(file) != connection.inode, do: raise("The file was deleted or replaced.")
    connection
  end

  defp inode(file) do
    with {:ok, info} <- :prim_file.read_file_info(file), do: File.Stat.from_record(info).inode
  end

  @doc """
  Returns the Ecto type of each column in the application's schemas. SQLite itself has no boolean,
  time or UUID types.
  """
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
    # The module exports `__schema__`, but is not an Ecto schema.
    _ -> []
  end
end
