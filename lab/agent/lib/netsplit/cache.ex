defmodule Netsplit.Cache do
  @moduledoc "Keeps what is slow to compute between runs, and shares it between nodes."

  @doc "Returns what is stored under `name` if it was computed for `key`, or else computes it."
  @spec fetch(String.t(), term, function) :: term
  def fetch(name, key, compute) do
    file = Path.join(Netsplit.Node.project().cache, name)

    with {:ok, stored} <- File.read(file),
         {^key, result} <- :erlang.binary_to_term(stored) do
      result
    else
      _stale ->
        result = compute.()
        # Several nodes may store the same file at once.
        partial = "#{file}.#{System.pid()}"
        File.mkdir_p!(Path.dirname(file))
        File.write!(partial, :erlang.term_to_binary({key, result}))
        File.rename!(partial, file)
        result
    end
  end

  @doc "A key that changes when one of the files does. It does not read them."
  @spec stamp([Path.t()]) :: binary
  def stamp(files) do
    stamps =
      for file <- files, {:ok, info} <- [:file.read_file_info(file, [:raw, time: :posix])] do
        stat = File.Stat.from_record(info)
        {Path.basename(file), stat.size, stat.mtime, stat.ctime}
      end

    :erlang.md5(:erlang.term_to_binary(stamps))
  end
end
