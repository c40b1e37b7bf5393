defmodule Netsplit.Files do
  @moduledoc """
  Leads this VM's file operations into its own copy of the project.

  A copy is a directory, the `tree`, that has each file under its whole real path, so `..` stays
  inside it. The project was compiled in another such directory, the `mirror`. Nodes must run
  identical code to exchange closures, so a path that was fixed at compile time is changed when it
  is used: every function of `:file` that takes a path passes it to `:file.file_name/1`.

  The `roots` are copied before the VM starts, except for what is `lazy`. That, and whatever is
  outside the roots, is copied when it is first used.
  """

  alias Netsplit.Patch

  @type layout :: %{
          tree: Path.t(),
          mirror: Path.t(),
          directory: Path.t(),
          roots: [Path.t()],
          lazy: [Path.t()],
          real: [Path.t()],
          large: %{files: pos_integer, bytes: pos_integer}
        }

  @variable "NETSPLIT_FILES"

  @doc "Reads the layout from the environment, and enters the project's directory in the copy."
  @spec install() :: :ok
  def install do
    layout = @variable |> System.fetch_env!() |> Base.decode64!() |> :erlang.binary_to_term()
    System.delete_env(@variable)
    :persistent_term.put(__MODULE__, layout)
    :ets.new(__MODULE__, [:named_table, :public, read_concurrency: true])
    :ok = :code.ensure_modules_loaded([Path, File.Stat, String, Enum, List, :filename, :unicode])
    Patch.replace(:file, [file_name: 1, list_dir: 1, list_dir_all: 1], {__MODULE__, :file})
    if layout.tree != layout.mirror, do: Patch.replace(System, [cmd: 3], {__MODULE__, :program})
    System.put_env("PWD", layout.tree <> layout.directory)
    File.cd!(layout.tree <> layout.directory)
  end

  @spec layout() :: layout
  def layout, do: :persistent_term.get(__MODULE__)

  @doc "Call it when the files that were copied on first use have been removed."
  @spec forget() :: true
  def forget, do: :ets.delete_all_objects(__MODULE__)

  @doc "The real path that an absolute path stands for."
  @spec real(Path.t()) :: Path.t()
  def real(path), do: inside(path, layout().tree) || inside(path, layout().mirror) || path

  @doc false
  @spec file(atom, list, function) :: term
  def file(:file_name, [name], original), do: redirect(original.(name))

  def file(_list_dir, [name], original) do
    # The first call creates the directory, or finds that the name is invalid.
    with {:ok, _} <- original.(name) do
      with path when is_binary(path) <- copied(:filename.flatten(name)), do: fetch_entries(path)
      original.(name)
    end
  end

  @doc false
  @spec program(:cmd, list, function) :: term
  def program(:cmd, [command, arguments, options], original) do
    %{tree: tree, mirror: mirror, lazy: lazy} = layout()
    # A program reads a dependency's files in the mirror, where they are complete.
    others = Enum.map_join(lazy, "|", &Regex.escape(&1 <> "/"))
    paths = Regex.compile!("#{Regex.escape(mirror)}(?!#{others})")
    own = &if(is_binary(&1), do: Regex.replace(paths, &1, fn _ -> tree end), else: &1)
    options = Enum.map(options, &with({:cd, directory} <- &1, do: {:cd, own.(directory)}))
    original.(own.(command), Enum.map(arguments, own), options)
  end

  defp redirect(name) do
    with path when is_binary(path) <- copied(name),
         _ = fetch(path),
         :absolute <- :filename.pathtype(name) do
      slash = if text(name) |> String.ends_with?("/"), do: "/", else: ""
      moved = layout().tree <> path <> slash
      if is_list(name), do: :unicode.characters_to_list(moved), else: moved
    else
      _ -> name
    end
  end

  # The real path that `name` stands for, if this VM is to use a copy of it.
  defp copied(name) do
    %{tree: tree, mirror: mirror, roots: roots, real: real} = layout()

    with text when is_binary(text) and text != "" <- text(name),
         path when is_binary(path) <- expand(text) do
      cond do
        copy = inside(path, tree) || inside(path, mirror) -> if not code?(copy), do: copy
        within?(path, roots) and not within?(path, real) -> path
        true -> nil
      end
    end
  end

  defp text(name) when is_list(name), do: :unicode.characters_to_binary(name)
  defp text(name), do: name

  defp expand("/" <> _ = path), do: Path.expand(path)

  defp expand(path),
    do: with({:ok, cwd} <- :prim_file.get_cwd(), do: expand("#{cwd}/#{path}"))

  # All VMs read the compiled modules where the code server does.
  defp code?(path),
    do: Enum.any?(Path.split(path), &(&1 in ["ebin", "consolidated"])) and lazy?(path)

  defp inside(path, tree) do
    size = byte_size(tree)
    if String.starts_with?(path, tree <> "/"), do: binary_part(path, size, byte_size(path) - size)
  end

  defp within?(path, directories),
    do: Enum.any?(directories, &(path == &1 or String.starts_with?(path, &1 <> "/")))

  defp lazy?(path), do: within?(path, layout().lazy)

  # Where a file is that was not copied in advance.
  defp source(path) do
    cond do
      lazy?(path) -> layout().mirror <> path
      within?(path, layout().roots) -> nil
      true -> path
    end
  end

  # Copies a file or creates a directory, once. Returns its path after links.
  defp fetch(path) do
    if path == "/" or source(path) == nil do
      path
    else
      path = Path.join(fetch(Path.dirname(path)), Path.basename(path))

      case :ets.lookup(__MODULE__, path) do
        [{_, known}] -> known
        [] -> remember(path, copy(path, source(path), layout().tree <> path))
      end
    end
  end

  defp remember(path, resolved) do
    :ets.insert(__MODULE__, {path, resolved})
    resolved
  end

  defp copy(path, nil, _target), do: path

  defp copy(path, source, target) do
    case {stat(source), stat(target)} do
      {%{type: :symlink}, _} ->
        {:ok, link} = :prim_file.read_link_all(source)
        linked = real(Path.expand(text(link), Path.dirname(path)))
        :prim_file.make_symlink(layout().tree <> linked, target)
        # This ends a circle of links.
        remember(path, path)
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

  # Another process may be copying or reading the same file.
  defp copy_file(source, target, stat) do
    partial = "#{target}.#{:erlang.unique_integer([:positive])}"

    with {:ok, from} <- :prim_file.open(source, [:read, :binary]),
         {:ok, to} <- :prim_file.open(partial, [:write, :binary]) do
      :file.copy(from, to)
      Enum.each([from, to], &:prim_file.close/1)
      info = File.Stat.to_record(%{stat(partial) | mode: stat.mode, mtime: stat.mtime})
      :prim_file.write_file_info(partial, info, time: :posix)
      if stat(target), do: :prim_file.delete(partial), else: :prim_file.rename(partial, target)
    end
  end

  defp fetch_entries(path) do
    directory = fetch(path)

    with source when is_binary(source) <- source(directory),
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

  defp stat(path) do
    case :prim_file.read_link_info(path, time: :posix) do
      {:ok, info} -> File.Stat.from_record(info)
      {:error, _} -> nil
    end
  end
end
