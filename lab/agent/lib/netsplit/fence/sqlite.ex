defmodule Netsplit.Fence.SQLite do
  @moduledoc """
  Treats a file that Exqlite's NIF opens like one that `File` opens. If the project has a
  SQLite Repo, the stricter `Netsplit.Database.SQLite.Driver` takes over `open`.

  `ATTACH` and `VACUUM INTO` open a file too. Its name can be any expression, so SQLite evaluates
  that first, and the statement runs with the checked name. Exqlite's authorizer is no help: it
  cannot tell one file from another, and would also deny a plain `VACUUM`.

  A prepared statement has its parameters only when it runs. So its stand-in is prepared: a query
  with the same parameters, whose one row has a mark, the statement and their values.
  """

  @compile {:no_warn_undefined, Exqlite.Sqlite3}

  alias Exqlite.Sqlite3
  alias Netsplit.Database.SQLite.{Query, Target}
  alias Netsplit.Fence.Disk
  alias Netsplit.Fence.SQLite.Script
  alias Netsplit.{Files, Patch}

  @functions [open: 1, open: 2, execute: 2, prepare: 2, columns: 2, step: 2, multi_step: 3]
  @mark "netsplit: stand-in of a statement"

  @doc "Another `hook` must pass on to `call/3` what it does not handle."
  @spec install({module, atom}) :: :ok | nil
  def install(hook \\ {__MODULE__, :call}) do
    if Patch.exists?(Sqlite3), do: Patch.wrap(Sqlite3, @functions, hook)
  end

  @doc false
  @spec call(atom, list, function) :: term
  def call(:open, [name | rest], original) do
    case admit(name, :readonly in List.wrap(Enum.concat(rest)[:mode])) do
      {:ok, name} -> apply(original, [name | rest])
      :refused -> {:error, :database_open_failed}
    end
  end

  def call(:execute, [db, sql], original) do
    Enum.reduce_while(Script.split(IO.iodata_to_binary(sql)), :ok, fn part, :ok ->
      result = with {:ok, sql} <- check(db, part), do: original.(db, sql)
      {if(result == :ok, do: :cont, else: :halt), result}
    end)
  end

  def call(:prepare, [db, sql], original) do
    # This opens no file, and gives SQLite's own error for an invalid statement.
    with {:ok, prepared} <- original.(db, sql) do
      if statement = Script.first(IO.iodata_to_binary(sql)) do
        Sqlite3.release(db, prepared)
        original.(db, stand_in(statement))
      else
        {:ok, prepared}
      end
    end
  end

  def call(:columns, arguments, original),
    do: with({:ok, [@mark | _]} <- apply(original, arguments), do: {:ok, []})

  # The stand-in must finish first, since `VACUUM` fails while a query is in progress.
  def call(step, [db | _] = arguments, original) when step in [:step, :multi_step] do
    case apply(original, arguments) do
      {:row, [@mark | row]} -> run(db, row, apply(original, arguments))
      {:rows, [[@mark | row]]} -> run(db, row, apply(original, arguments))
      {:done, [[@mark | row]]} -> run(db, row, {:done, []})
      result -> result
    end
  end

  @spec stand_in(String.t()) :: String.t()
  defp stand_in(statement) do
    values = Enum.map_join(Script.parameters(statement), &", quote(#{&1})")
    "SELECT '#{@mark}' AS [#{@mark}], #{Script.literal(statement)}#{values}"
  end

  @spec run(reference, [String.t()], done) :: done | {:error, term} when done: term
  defp run(db, [statement | literals], done),
    do: with(:ok <- Sqlite3.execute(db, Script.inline(statement, literals)), do: done)

  # Returns the SQL to run for a part of a script.
  @spec check(reference, Script.statement() | String.t()) :: {:ok, String.t()} | {:error, term}
  defp check(db, {head, file, tail}) do
    # The line break ends a comment.
    name = Query.select_value(db, "SELECT CAST((#{file}\n) AS TEXT)")

    case if(is_binary(name), do: admit(name, false), else: name) do
      {:ok, admitted} -> {:ok, head <> Script.literal(admitted) <> tail}
      :refused -> {:error, "unable to open database: #{name}"}
      nil -> {:ok, head <> "NULL" <> tail}
      {:error, _} = error -> error
    end
  end

  defp check(_db, sql), do: {:ok, sql}

  # Returns the name to open a database by.
  @spec admit(term, boolean) :: {:ok, term} | :refused
  defp admit(name, readonly?) do
    if Target.memory?(database: name) do
      {:ok, name}
    else
      {path, name, query} = redirect(to_string(name))

      if readonly? or query["mode"] == "ro" or Disk.refusal(:open, :content, path) == nil,
        do: {:ok, name},
        else: :refused
    end
  end

  # Returns the file's path, the name to open it by, and the parameters of a URI.
  @spec redirect(String.t()) :: {Path.t(), String.t(), map}
  defp redirect("file:" <> _ = name) do
    uri = URI.parse(name)
    path = Files.redirect(URI.decode(uri.path))
    encoded = URI.encode(path, &(&1 == ?/ or URI.char_unreserved?(&1)))
    {path, "file:#{encoded}?#{uri.query}", URI.decode_query(uri.query || "")}
  end

  defp redirect(name) do
    path = Files.redirect(name)
    {path, path, %{}}
  end
end
