defmodule Netsplit.Fence.Overlay do
  @moduledoc """
  The private copy of the files outside the lab's folders, which the VMs of a cluster share.

  The copy stores a file under its real path. Once a path is diverted, only the copy counts for it
  and for everything below it, so a deleted file stays deleted. The VMs append these paths to a
  journal, and read it before each access. All functions take resolved, real paths.
  """

  alias Netsplit.Files.Copy

  @doc "Creates the table of diverted paths. The caller owns it, so it must live as long as the VM."
  @spec start(Path.t()) :: :ok
  def start(directory) do
    :ets.new(__MODULE__, [:named_table, :public, read_concurrency: true])
    :persistent_term.put(__MODULE__, {directory, Path.join(directory, ".netsplit-journal")})
  end

  @doc "Reads what the VMs have added to the journal. Returns whether any path is diverted."
  @spec refresh() :: boolean
  def refresh do
    known = with [{_, size}] <- :ets.lookup(__MODULE__, :read), do: size, else: (_ -> 0)

    with %{size: size} when size > known <- Copy.stat(journal()),
         {:ok, file} <- :prim_file.open(journal(), [:read, :binary]) do
      {:ok, added} = :prim_file.pread(file, known, size - known)
      :prim_file.close(file)
      :ets.insert(__MODULE__, {:read, size - byte_size(read_entries(added))})
    else
      _ -> known > 0
    end
  end

  # Returns the rest, which another VM is still writing.
  defp read_entries(<<size::32, entry::binary-size(size), rest::binary>>) do
    :ets.insert(__MODULE__, :erlang.binary_to_term(entry))
    read_entries(rest)
  end

  defp read_entries(rest), do: rest

  @doc "Diverts a path. `expected?` tells the strict fence not to report later writes to it."
  @spec record(Path.t(), boolean) :: term
  def record(path, expected?) do
    entry = :erlang.term_to_binary({path, expected?})

    with false <- :ets.lookup(__MODULE__, path) == [{path, expected?}],
         {:ok, file} <- :prim_file.open(journal(), [:append, :binary]) do
      :prim_file.write(file, <<byte_size(entry)::32, entry::binary>>)
      :prim_file.close(file)
      refresh()
    end
  end

  @spec expected?(Path.t()) :: boolean
  def expected?(path), do: :ets.lookup(__MODULE__, path) == [{path, true}]

  @spec diverted?(Path.t()) :: boolean
  def diverted?("/"), do: false
  def diverted?(path), do: :ets.member(__MODULE__, path) or diverted?(Path.dirname(path))

  @spec diverted_paths() :: [Path.t()]
  def diverted_paths,
    do: for({path, _} when is_binary(path) <- :ets.tab2list(__MODULE__), do: path)

  @spec in_copy(Path.t()) :: Path.t()
  def in_copy(path), do: elem(:persistent_term.get(__MODULE__), 0) <> path

  @doc "Where the file is now."
  @spec locate(Path.t()) :: Path.t()
  def locate(path), do: if(diverted?(path), do: in_copy(path), else: path)

  @doc "The names in a real directory, after the changes that were diverted."
  @spec list(Path.t(), :list_dir | :list_dir_all) :: {:ok, [:file.name_all()]} | {:error, atom}
  def list(path, function) do
    with {:ok, real} <- apply(:prim_file, function, [path]) do
      copied =
        for {:ok, names} <- [apply(:prim_file, function, [in_copy(path)])], n <- names, do: n

      diverted? = &:ets.member(__MODULE__, Path.join(path, &1))
      {:ok, Enum.reject(real, diverted?) ++ Enum.filter(copied, diverted?)}
    end
  end

  @doc "Creates a real directory in the copy, without its entries. Returns whether it exists."
  @spec ensure_directory(Path.t()) :: boolean
  def ensure_directory(path) do
    cond do
      match?(%{type: :directory}, Copy.stat(in_copy(path))) -> true
      diverted?(path) or not match?(%{type: :directory}, Copy.stat(path)) -> false
      true -> ensure_directory(Path.dirname(path)) and make_directory(in_copy(path))
    end
  end

  defp make_directory(path), do: :prim_file.make_dir(path) in [:ok, {:error, :eexist}]

  @doc """
  Copies what is at the path, before it is diverted. Without `content?` a file is left empty, for
  a caller that deletes or overwrites it.
  """
  @spec copy_up(Path.t(), boolean) :: term
  def copy_up(path, content?) do
    case not diverted?(path) && Copy.stat(path) do
      %{type: :directory} ->
        ensure_directory(path)

        with {:ok, names} <- :prim_file.list_dir_all(path),
             do: Enum.each(names, &copy_up(Path.join(path, &1), content?))

      %{type: :symlink} ->
        with {:ok, link} <- :prim_file.read_link_all(path),
             do: :prim_file.make_symlink(link, in_copy(path))

      %{type: type} = stat ->
        source = if content? and type == :regular, do: path, else: "/dev/null"
        # Another VM may have diverted the path during the copying, and deleted the file.
        Copy.copy_file(source, in_copy(path), stat, fn -> refresh() and diverted?(path) end)

      _ ->
        nil
    end
  end

  defp journal, do: elem(:persistent_term.get(__MODULE__), 1)
end
