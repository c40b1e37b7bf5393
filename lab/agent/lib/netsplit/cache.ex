defmodule Netsplit.Cache do
  @moduledoc "A disk cache for slow computations, shared between runs and between nodes."

  @doc """
  Returns what is stored under `name` if it was computed for `key`, or else computes it. `mix test`
  has no cache until it has read the configuration.
  """
  @spec fetch(String.t(), term, function) :: term
  def fetch(name, key, compute) do
    case :persistent_term.get(Netsplit.Node, nil) do
      %{cache: cache} -> fetch_file(Path.join(cache, name), key, compute)
      nil -> compute.()
    end
  end

  @spec fetch_file(Path.t(), term, function) :: term
  defp fetch_file(file, key, compute) do
    case read(file) do
      {^key, result} -> result
      _stale -> tap(compute.(), &write(file, :erlang.term_to_binary({key, &1})))
    end
  end

  defp read(file) do
    with {:ok, stored} <- File.read(file), do: :erlang.binary_to_term(stored)
  rescue
    ArgumentError -> :damaged
  end

  @doc "Replaces a file atomically, because several nodes may write it at once."
  @spec write(Path.t(), binary) :: :ok
  def write(file, content) do
    partial = "#{file}.#{System.pid()}"
    File.mkdir_p!(Path.dirname(file))
    File.write!(partial, content)
    File.rename!(partial, file)
  end

  @doc "Returns a cache key from the files' names, sizes and timestamps, without reading them."
  @spec files_fingerprint([Path.t()]) :: binary
  def files_fingerprint(files) do
    stamps =
      for file <- files, {:ok, info} <- [:file.read_file_info(file, [:raw, time: :posix])] do
        stat = File.Stat.from_record(info)
        {Path.basename(file), stat.size, stat.mtime, stat.ctime}
      end

    :erlang.md5(:erlang.term_to_binary(stamps))
  end
end
