defmodule Netsplit.Fence.Disk do
  @moduledoc """
  The file part of the fence: the first write to a path outside the node's copy of the project
  diverts that path into the copy.

  Later reads are diverted too, and the `journal` file preserves this across restarts. The write
  is reported as blocked, except on paths that a boot, DETS or Mnesia has written.
  """

  alias Netsplit.{Fence, Files}
  alias Netsplit.Files.Copy

  # How each function accesses its leading path arguments. `:name` and `:read_name` act on a
  # symlink itself instead of its target.
  @path_access %{
    open: [:write],
    write_file: [:write],
    write_file_info: [:write],
    copy: [:read, :write],
    delete: [:name],
    del_dir: [:name],
    make_dir: [:name],
    rename: [:name, :name],
    make_link: [:write, :name],
    make_symlink: [:text, :name],
    read_file: [:read],
    read_file_info: [:read],
    read_link_info: [:read_name],
    read_link: [:read_name],
    read_link_all: [:read_name],
    list_dir: [:read],
    list_dir_all: [:read],
    set_cwd: [:read]
  }
  @devices ~w(/dev/null /dev/zero /dev/tty /dev/stdout /dev/stderr)
  @max_links 40

  @spec intercepted_functions() :: [atom]
  def intercepted_functions, do: Map.keys(@path_access)

  @doc """
  Creates the table of diverted paths. The caller owns it, so it must live as long as the VM.
  """
  @spec start(%{writable: [Path.t()], journal: Path.t()}) :: term
  def start(%{writable: writable, journal: journal}) do
    :ets.new(__MODULE__, [:named_table, :public, read_concurrency: true])
    :persistent_term.put(__MODULE__, {Enum.map(writable, &resolve_path(&1, true)), journal})

    with {:ok, entries} <- :prim_file.read_file(journal) do
      for <<size::32, encoded::binary-size(size) <- entries>> do
        {path, _} = entry = :erlang.binary_to_term(encoded)
        :ets.insert(__MODULE__, entry)
        Copy.mark_fetched(path)
      end
    end
  end

  @spec call(:prim_file, atom, [term]) :: term
  def call(:prim_file, name, arguments) do
    uses = if read_only_open?(name, arguments), do: [:read], else: @path_access[name]
    {paths, rest} = Enum.split(arguments, length(uses))
    led = for {use, path} <- Enum.zip(uses, paths), do: route_path(use, path, name)
    result = apply(:prim_file, name, led ++ rest)

    if name in [:list_dir, :list_dir_all],
      do: merge_listing(result, hd(paths), name),
      else: result
  end

  defp read_only_open?(:open, [_, modes]),
    do: not Enum.any?([:write, :append, :exclusive], &(&1 in modes))

  defp read_only_open?(_name, _arguments), do: false

  defp route_path(:text, name, _function), do: name

  defp route_path(use, name, _function) when use in [:read, :read_name] do
    with true <- :ets.info(__MODULE__, :size) > 0,
         path when path != nil <- resolve_path(name, use == :read),
         true <- diverted?(path),
         do: path_in_copy(path),
         else: (_ -> name)
  end

  defp route_path(use, name, function) do
    {writable, _} = :persistent_term.get(__MODULE__)
    path = resolve_path(name, use == :write)

    cond do
      path == nil or path_to_string(name) in @devices or Files.within?(path, writable) -> name
      function == :make_dir and not diverted?(path) and Copy.stat(path) != nil -> name
      true -> divert(path, function) || name
    end
  end

  defp divert(path, function) do
    target = "write in #{Path.dirname(path)}"
    known = :ets.lookup(__MODULE__, path)
    expected? = known == [{path, true}] or Fence.starting?() or dets_or_mnesia?(path)

    if expected? or not Fence.permitted?(target) do
      # Do not report these: a new directory holds no data, and DETS deletes a file before
      # creating it.
      empty? =
        function == :make_dir or (function == :delete and Copy.stat(path_in_copy(path)) == nil)

      unless expected? or empty?, do: Fence.block(target)

      tap(path_in_copy(path), fn _ ->
        if known != [{path, expected?}], do: record_diversion({path, expected?})
      end)
    else
      # A permitted write needs its real directory, which a boot may have created only in the
      # copy.
      if diverted?(Path.dirname(path)), do: make_directories(Path.dirname(path))
      :ets.delete(__MODULE__, path)
      nil
    end
  end

  defp make_directories(path) do
    with {:error, :enoent} <- :prim_file.make_dir(path) do
      make_directories(Path.dirname(path))
      :prim_file.make_dir(path)
    end
  end

  defp dets_or_mnesia?(path) do
    case {Process.get(:"$initial_call"), :application.get_env(:mnesia, :dir)} do
      {{:dets, _, _}, _} -> true
      {_, {:ok, directory}} -> Files.within?(path, List.wrap(resolve_path(directory, true)))
      _ -> false
    end
  end

  defp record_diversion(entry) do
    {_, journal} = :persistent_term.get(__MODULE__)
    :ets.insert(__MODULE__, entry)
    encoded = :erlang.term_to_binary(entry)

    with {:ok, file} <- :prim_file.open(journal, [:append, :binary]) do
      :prim_file.write(file, <<byte_size(encoded)::32, encoded::binary>>)
      :prim_file.close(file)
    end
  end

  defp diverted?("/"), do: false
  defp diverted?(path), do: :ets.member(__MODULE__, path) or diverted?(Path.dirname(path))

  defp path_in_copy(path) do
    Copy.fetch(path)
    Files.layout().tree <> path
  end

  # Merges a directory's real entries with those that were diverted into the copy.
  defp merge_listing({:ok, names} = result, name, function) do
    {writable, _} = :persistent_term.get(__MODULE__)

    with true <- :ets.info(__MODULE__, :size) > 0,
         path when path != nil <- resolve_path(name, true),
         false <- Files.within?(path, writable) do
      others =
        for folder <- [path, Files.layout().tree <> path],
            {:ok, entries} <- [apply(:prim_file, function, [folder])],
            entry <- entries,
            do: entry

      exists? =
        &(Copy.stat(route_path(:read_name, Path.join(path, path_to_string(&1)), function)) != nil)

      {:ok, Enum.filter(Enum.uniq(names ++ others), exists?)}
    else
      _ -> result
    end
  end

  defp merge_listing(error, _name, _function), do: error

  # Returns the absolute path with symlinks resolved (the last only if `follow?`), or nil if
  # `name` is not a file name.
  defp resolve_path(name, follow?) do
    with text when is_binary(text) and text != "" <- path_to_string(name),
         {:ok, directory} <- :prim_file.get_cwd() do
      resolve_segments(
        "/",
        tl(Path.split(Path.absname(text, path_to_string(directory)))),
        follow?,
        @max_links
      )
    else
      _ -> nil
    end
  end

  defp resolve_segments(at, [], _follow?, _links), do: at

  defp resolve_segments(at, ["." | names], follow?, links),
    do: resolve_segments(at, names, follow?, links)

  defp resolve_segments(at, [".." | names], follow?, links),
    do: resolve_segments(Path.dirname(at), names, follow?, links)

  defp resolve_segments(at, [name], false, _links), do: Path.join(at, name)

  defp resolve_segments(at, [name | names], follow?, links) do
    next = Path.join(at, name)
    stored = if diverted?(next), do: path_in_copy(next), else: next

    case links > 0 and :prim_file.read_link_all(stored) do
      {:ok, link} ->
        resolve_segments(
          "/",
          tl(Path.split(Path.absname(path_to_string(link), at))) ++ names,
          follow?,
          links - 1
        )

      _ ->
        resolve_segments(next, names, follow?, links)
    end
  end

  defp path_to_string(name) when is_binary(name), do: name

  defp path_to_string(name) when is_list(name) or is_atom(name),
    do: :unicode.characters_to_binary(:filename.flatten(name))

  defp path_to_string(_other), do: nil
end
