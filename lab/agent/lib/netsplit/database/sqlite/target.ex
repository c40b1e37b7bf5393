defmodule Netsplit.Database.SQLite.Target do
  @moduledoc "Reads and rewrites the database file in Exqlite's connection options."

  alias Netsplit.Database.Target

  @memory ":memory:"

  @doc """
  Returns the target, whose `database` is the file's real path, or `:memory:` without a file.
  """
  @spec of(keyword) :: Target.t()
  def of(options), do: %{addresses: [], database: options[:database] && file(options[:database])}

  defp file(name) when name in [:memory, @memory, ""], do: @memory
  defp file(name) when not is_binary(name), do: file(to_string(name))

  defp file("file:" <> _ = uri) do
    %{path: path, query: query} = URI.parse(uri)
    parameters = URI.decode_query(query || "")

    if parameters["mode"] == "memory" or parameters["vfs"] == "memdb",
      do: @memory,
      else: file(URI.decode(path || ""))
  end

  defp file(path), do: path |> Path.absname() |> Path.expand() |> Netsplit.Files.real()

  @spec memory?(keyword) :: boolean
  def memory?(options), do: of(options).database == @memory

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
