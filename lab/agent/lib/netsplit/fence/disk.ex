defmodule Netsplit.Fence.Disk do
  @moduledoc """
  The file part of the fence: a write to a path outside the lab's folders, and every later access
  to that path, goes to `Netsplit.Fence.Overlay`.

  The strict fence also reports the write as blocked, except on paths that a boot, DETS or Mnesia
  has written.
  """

  alias Netsplit.{Fence, Files}
  alias Netsplit.Fence.Overlay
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

  @spec start(%{:writable => [Path.t()], :outside => Path.t(), atom => term}) :: :ok
  def start(%{writable: writable, outside: outside}) do
    Overlay.start(outside)
    :persistent_term.put(__MODULE__, Enum.map(writable, &resolve_path(&1, true)))
  end

  @spec call(:prim_file, atom, [term]) :: term
  def call(:prim_file, name, [path]) when name in [:list_dir, :list_dir_all] do
    case Overlay.refresh() && resolve_path(path, true) do
      real when is_binary(real) -> list(real, name)
      _ -> apply(:prim_file, name, [path])
    end
  end

  def call(:prim_file, name, arguments) do
    uses = if read_only_open?(name, arguments), do: [:read], else: @path_access[name]
    {paths, rest} = Enum.split(arguments, length(uses))
    led = for {use, path} <- Enum.zip(uses, paths), do: route_path(use, path, name)
    Enum.find(led, &match?({:error, _}, &1)) || apply(:prim_file, name, led ++ rest)
  end

  defp list(path, function) do
    if outside?(path) and not Overlay.diverted?(path),
      do: Overlay.list(path, function),
      else: apply(:prim_file, function, [Overlay.locate(path)])
  end

  @doc "Replaces the diverted paths in a program's argument or command with those of their copies."
  @spec for_program(word) :: word when word: term
  def for_program(word) do
    with true <- Overlay.refresh(),
         text when is_binary(text) <- path_to_string(word),
         known = Enum.filter(Overlay.diverted_paths(), &String.contains?(text, &1)),
         led when led != text <- Files.map_paths_in(text, known, &route_path(:read, &1, :open)) do
      if is_binary(word), do: led, else: String.to_charlist(led)
    else
      _ -> word
    end
  end

  @doc "Where to create a Unix socket."
  @spec path_to_create(Path.t()) :: Path.t()
  def path_to_create(path), do: route_path(:name, path, :bind)

  @doc "Where to reach a Unix socket: in the copy, if a VM of the lab has created it there."
  @spec socket_path(Path.t()) :: Path.t()
  def socket_path(path), do: route_path(:read, path, :connect)

  @spec in_lab?(Path.t()) :: boolean
  def in_lab?(path), do: not outside?(resolve_path(path, true))

  defp read_only_open?(:open, [_, modes]),
    do: not Enum.any?([:write, :append, :exclusive], &(&1 in modes))

  defp read_only_open?(_name, _arguments), do: false

  defp route_path(:text, name, _function), do: name

  defp route_path(use, name, _function) when use in [:read, :read_name] do
    case Overlay.refresh() && resolve(name, use == :read) do
      {path, via_copy?} ->
        if via_copy? or Overlay.diverted?(path), do: Overlay.locate(path), else: name

      _ ->
        name
    end
  end

  defp route_path(use, name, function) do
    Overlay.refresh()

    case path_to_string(name) not in @devices && resolve(name, use == :write) do
      {path, via_copy?} ->
        cond do
          outside?(path) -> divert(path, function)
          via_copy? -> path
          true -> name
        end

      _ ->
        name
    end
  end

  defp outside?(path), do: not Files.within?(path, :persistent_term.get(__MODULE__))

  # Returns the path to use, or the error of the operation.
  defp divert(path, function) do
    found = Copy.stat(Overlay.locate(path))
    real_directory? = match?(%{type: :directory}, found) and not Overlay.diverted?(path)

    cond do
      function == :make_dir and found != nil ->
        {:error, :eexist}

      function in [:delete, :del_dir] and found == nil ->
        {:error, :enoent}

      not real_directory? or function == :rename or empty_removal?(path, function) ->
        expected? = report(path, function)

        if Overlay.ensure_directory(Path.dirname(path)) do
          Overlay.copy_up(path, function not in [:delete, :write_file])
          Overlay.record(path, expected?)
        end

        Overlay.in_copy(path)

      function == :del_dir ->
        {:error, :eexist}

      # Any other operation on a directory fails, or changes only its mode or times.
      true ->
        tap(Overlay.in_copy(path), fn _ -> Overlay.ensure_directory(path) end)
    end
  end

  defp empty_removal?(path, function),
    do: function == :del_dir and Overlay.list(path, :list_dir_all) == {:ok, []}

  # Returns whether the write is expected, so that the next one to this path is too.
  defp report(path, function) do
    target = "write in #{Path.dirname(path)}"

    expected? =
      not Fence.strict?() or Overlay.expected?(path) or Fence.starting?() or dets_or_mnesia?(path)

    # A new directory holds no data.
    unless expected? or Fence.permitted?(target) or function == :make_dir, do: Fence.block(target)
    expected?
  end

  defp dets_or_mnesia?(path) do
    case {Process.get(:"$initial_call"), :application.get_env(:mnesia, :dir)} do
      {{:dets, _, _}, _} -> true
      {_, {:ok, directory}} -> Files.within?(path, List.wrap(resolve_path(directory, true)))
      _ -> false
    end
  end

  @doc """
  Returns the absolute path with symlinks resolved (the last only if `follow?`), or nil if `name`
  is not a file name.
  """
  @spec resolve_path(term, boolean) :: Path.t() | nil
  def resolve_path(name, follow?), do: with({path, _} <- resolve(name, follow?), do: path)

  # Also tells whether the way leads through the copy. If so, the system would resolve `name` to
  # another file, since it sees only the real symlinks and directories.
  defp resolve(name, follow?) do
    with text when is_binary(text) and text != "" <- path_to_string(name),
         {:ok, directory} <- :prim_file.get_cwd() do
      walk("/", segments(text, directory), %{
        follow?: follow?,
        links: @max_links,
        via_copy?: false
      })
    else
      _ -> nil
    end
  end

  defp walk(at, [], way), do: {at, way.via_copy?}
  defp walk(at, ["." | names], way), do: walk(at, names, way)
  defp walk(at, [".." | names], way), do: walk(Path.dirname(at), names, way)
  defp walk(at, [name], %{follow?: false} = way), do: walk(Path.join(at, name), [], way)

  defp walk(at, [name | names], way) do
    next = Path.join(at, name)
    place = Overlay.locate(next)
    way = %{way | via_copy?: way.via_copy? or place != next}

    case way.links > 0 and :prim_file.read_link_all(place) do
      {:ok, link} -> walk("/", segments(link, at) ++ names, %{way | links: way.links - 1})
      _ -> walk(next, names, way)
    end
  end

  defp segments(name, directory),
    do: tl(Path.split(Path.absname(path_to_string(name), path_to_string(directory))))

  defp path_to_string(name) when is_binary(name), do: name

  defp path_to_string(name) when is_list(name) or is_atom(name),
    do: :unicode.characters_to_binary(:filename.flatten(name))

  defp path_to_string(_other), do: nil
end
