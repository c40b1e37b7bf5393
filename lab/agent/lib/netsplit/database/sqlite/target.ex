defmodule Netsplit.Database.SQLite.Target do
  @moduledoc "Reads and rewrites the database file in Exqlite's connection options."

  alias Netsplit.Database.Target

  @in_memory_database ":memory:"

  @doc """
  Returns the target, whose `database` is the file's real path, or `:memory:` without a file.
  """
  @spec of(keyword) :: Target.t()
  def of(options),
    do: %{addresses: [], database: options[:database] && database_path(options[:database])}

  defp database_path(name) when name in [:memory, @in_memory_database, ""],
    do: @in_memory_database

  defp database_path(name) when not is_binary(name), do: database_path(to_string(name))

  defp database_path("file:" <> _ = uri) do
    %{path: path, query: query} = URI.parse(uri)
    parameters = URI.decode_query(query || "")

    if parameters["mode"] == "memory" or parameters["vfs"] == "memdb",
      do: @in_memory_database,
      else: database_path(URI.decode(path || ""))
  end

  defp database_path(path), do: path |> Path.absname() |> Path.expand() |> Netsplit.Files.real()

  @spec memory?(keyword) :: boolean
  def memory?(options), do: of(options).database == @in_memory_database

  @doc """
  Points the options at the target file. Uses normal locking, since the lab's connection shares
  the file, and disables syncing, since the data is disposable.
  """
  @spec put(keyword, Target.t()) :: keyword
  def put(options, %{database: file}) do
    options
    |> Keyword.delete(:url)
    |> Keyword.merge(database: file, locking_mode: :normal, synchronous: :off)
  end

  @doc "Points a Repo's application environment at `file`."
  @spec rename(keyword, Path.t()) :: keyword
  def rename(env, file), do: env |> Keyword.delete(:url) |> Keyword.put(:database, file)

  @doc "Returns SQL that selects the path of the connection's database file."
  @spec current_query() :: String.t()
  def current_query, do: "SELECT file FROM pragma_database_list WHERE name = 'main'"
end
