defmodule Netsplit.Files.Copy do
  @moduledoc """
  Copies a file into this VM's tree on first use: from the mirror if it is in a `lazy` directory,
  and from its real location if it is outside the `roots`. Takes real paths.
  """

  import Netsplit.Files, only: [layout: 0, real: 1, within?: 2]

  @doc "Creates the table of copied paths. The caller owns it, so it must live as long as the VM."
  @spec start() :: term
  def start, do: :ets.new(__MODULE__, [:named_table, :public, read_concurrency: true])

  @doc "Forgets which paths were copied. Call it after deleting the copies."
  @spec forget() :: true
  def forget, do: :ets.delete_all_objects(__MODULE__)

  # Returns the path to copy from, or nil if the file was copied in advance.
  defp source_path(path) do
    cond do
      within?(path, layout().lazy) -> layout().mirror <> path
      within?(path, layout().roots) -> nil
      in_old_version_export?(path) -> layout().exported <> path
      true -> path
    end
  end

  # Whether the export of an old version has a file at this path, or a since-deleted directory.
  defp in_old_version_export?(path) do
    case layout()[:exported] && stat(layout().exported <> path) do
      %{type: :directory} -> stat(path) == nil
      other -> other != nil
    end
  end

  @doc "Copies a file or creates a directory, once. Returns its real path with symlinks resolved."
  @spec fetch(Path.t()) :: Path.t()
  def fetch(path) do
    if path == "/" or source_path(path) == nil do
      path
    else
      path = Path.join(fetch(Path.dirname(path)), Path.basename(path))

      case :ets.lookup(__MODULE__, path) do
        [{_, known}] -> known
        [] -> record_copied(path, copy(path, source_path(path), layout().tree <> path))
      end
    end
  end

  defp record_copied(path, resolved) do
    :ets.insert(__MODULE__, {path, resolved})
    resolved
  end

  defp copy(path, nil, _target), do: path

  defp copy(path, source, target) do
    case {stat(source), stat(target)} do
      {%{type: :symlink}, _} ->
        {:ok, link} = :prim_file.read_link_all(source)
        linked = real(Path.expand(IO.chardata_to_string(link), Path.dirname(path)))
        :prim_file.make_symlink(layout().tree <> linked, target)
        # Mark the path first, so that a symlink cycle terminates.
        record_copied(path, path)
        fetch(linked)

      {%{type: :directory}, nil} ->
        :prim_file.make_dir(target)
        path

      {%{type: :regular} = stat, nil} ->
        copy_file(source, target, stat)
        path

      _ ->
        path
    end
  end

  # Copies a file unless the target exists. It goes through a temporary file, because another
  # process or VM may be copying or reading the target.
  defp copy_file(source, target, stat) do
    partial = "#{target}.#{:os.getpid()}.#{:erlang.unique_integer([:positive])}"

    with {:ok, from} <- :prim_file.open(source, [:read, :binary]),
         {:ok, to} <- :prim_file.open(partial, [:write, :binary]) do
      :file.copy(from, to)
      Enum.each([from, to], &:prim_file.close/1)
      info = File.Stat.to_record(%{stat(partial) | mode: stat.mode, mtime: stat.mtime})
      :prim_file.write_file_info(partial, info, time: :posix)
      publish(partial, target)
      :prim_file.delete(partial)
    end
  end

  # A link never replaces the target, but some file systems have no hard links.
  @spec publish(Path.t(), Path.t()) :: term
  defp publish(partial, target) do
    with {:error, reason} when reason != :eexist <- :prim_file.make_link(partial, target),
         nil <- stat(target),
         do: :prim_file.rename(partial, target)
  end

  @doc "Copies a directory's entries, unless the directory is large and outside the project."
  @spec fetch_entries(Path.t()) :: term
  def fetch_entries(path) do
    directory = fetch(path)

    with source when is_binary(source) <- source_path(directory),
         {:ok, names} <- :prim_file.list_dir(source) do
      if source == directory and large?(source, names),
        do: Netsplit.Control.emit(:left_out, directory),
        else: Enum.each(names, &fetch(Path.join(directory, &1)))
    end
  end

  defp large?(directory, names) do
    %{files: files, bytes: bytes} = layout().large
    size = &(stat(Path.join(directory, &1)) || %{size: 0}).size
    length(names) > files or names |> Enum.map(size) |> Enum.sum() > bytes
  end

  @doc "Stats the path itself, bypassing the redirection into the copy. Returns nil on error."
  @spec stat(Path.t()) :: File.Stat.t() | nil
  def stat(path) do
    case :prim_file.read_link_info(path, time: :posix) do
      {:ok, info} -> File.Stat.from_record(info)
      {:error, _} -> nil
    end
  end
end
