defmodule Netsplit.Files do
  @moduledoc """
  Redirects this VM's file operations into its own copy of the project.

  The copy (`tree`) stores each file under its full real path, so `..` stays inside it. The
  project was compiled in a similar directory (`mirror`). Nodes must run identical code to
  exchange closures, so compile-time paths are rewritten on use, in `:file.file_name/1`, which
  every `:file` function calls on its paths. Real paths that resolve into a `guarded` directory
  are rewritten too. `Netsplit.Files.Copy` copies on demand what was not copied before the VM
  started.

  An old version of the project shares modules with the working tree, so it also contains paths
  into the working tree's mirror (`sibling`).
  """

  alias Netsplit.Files.Copy
  alias Netsplit.Patch

  @type layout :: %{
          optional(:exported) => Path.t(),
          optional(:sibling) => Path.t(),
          tree: Path.t(),
          mirror: Path.t(),
          directory: Path.t(),
          roots: [Path.t()],
          guarded: [Path.t()],
          lazy: [Path.t()],
          real: [Path.t()],
          large: %{files: pos_integer, bytes: pos_integer}
        }

  @layout_env_var "NETSPLIT_FILES"
  @max_links 40
  @delimiters " \t\n\"'`:;,|&<>()"

  @doc "Reads the layout from the environment, and enters the project's directory in the copy."
  @spec install() :: :ok
  def install do
    layout =
      @layout_env_var |> System.fetch_env!() |> Base.decode64!() |> :erlang.binary_to_term()

    System.delete_env(@layout_env_var)
    redirect_into(layout)

    # Rewrite paths in environment variables, so that NIFs and external programs use the copy too.
    for {name, value} <- System.get_env(),
        name != "HOME" and not String.contains?(value, ":"),
        copy = redirect_if_path(value),
        copy != value,
        do: System.put_env(name, copy)

    System.put_env("PWD", layout.tree <> layout.directory)
    File.cd!(layout.tree <> layout.directory)
  end

  @doc "Redirects file operations from now on. The caller must live as long as the VM."
  @spec redirect_into(layout) :: :ok
  def redirect_into(layout) do
    :persistent_term.put(__MODULE__, layout)
    Copy.start()
    :ok = :code.ensure_modules_loaded([Path, File.Stat, String, Enum, List, :filename, :unicode])
    Patch.replace(:file, [file_name: 1, list_dir: 1, list_dir_all: 1], {__MODULE__, :file})
    Patch.replace(System, [cmd: 3], {__MODULE__, :program})
  end

  @spec layout() :: layout
  def layout, do: :persistent_term.get(__MODULE__)

  @doc "Maps a path in the copy or a mirror back to the real path. Other paths are unchanged."
  @spec real(Path.t()) :: Path.t()
  def real(path), do: strip_copy_prefix(path) || path

  defp strip_copy_prefix(path),
    do: Enum.find_value([layout().tree | mirror_directories()], &strip_directory(path, &1))

  defp mirror_directories, do: [layout().mirror | List.wrap(layout()[:sibling])]

  @doc false
  @spec file(atom, list, function) :: term
  def file(:file_name, [name], original), do: redirect(original.(name))

  def file(_list_dir, [name], original) do
    # The first call creates the directory, or finds that the name is invalid.
    with {:ok, _} <- original.(name) do
      with path when is_binary(path) <- real_path_if_copied(:filename.flatten(name)),
           do: Copy.fetch_entries(path)

      original.(name)
    end
  end

  @doc false
  @spec program(:cmd, list, function) :: term
  def program(:cmd, [command, arguments, options], original) do
    %{tree: tree, mirror: mirror, lazy: lazy} = layout()
    # Keep dependency paths in the mirror: an external program cannot trigger copying on demand.
    others = Enum.map_join(lazy, "|", &Regex.escape(&1 <> "/"))
    paths = Regex.compile!("#{Regex.escape(mirror)}(?!#{others})")
    redirect = &redirect_if_path/1
    redirected = &(&1 |> redirect.() |> map_paths_in(layout().guarded, redirect))
    mirrored = &String.replace(redirected.(&1), mirror_directories(), mirror)
    own = &if(is_binary(&1), do: Regex.replace(paths, mirrored.(&1), fn _ -> tree end), else: &1)

    options =
      Enum.map(options, fn
        {:cd, directory} ->
          {:cd, own.(directory)}

        {:env, pairs} ->
          {:env, Enum.map(pairs, &with({name, value} <- &1, do: {name, own.(value)}))}

        other ->
          other
      end)

    original.(own.(command), Enum.map(arguments, own), options)
  end

  # Maps the absolute paths inside an argument, as in `--out=PATH`, `-oPATH` or a shell's command.
  # Paths that start with one of `known` are found even if that contains a delimiter.
  defp map_paths_in(text, known, map) do
    known = Enum.sort_by(known, &byte_size/1, :desc)
    start = Enum.map_join(known, &(Regex.escape(&1) <> "|")) <> "/(?!/)"
    before = "(?:^|[#{@delimiters}=@])(?:-[a-zA-Z]|file://)?"
    pattern = Regex.compile!("(#{before})((?:#{start})[^#{@delimiters}]*)")
    Regex.replace(pattern, text, fn _, prefix, path -> prefix <> map.(path) end)
  end

  # If the string is the real path of one of the user's files, returns the path of its copy.
  defp redirect_if_path("/" <> _ = text),
    do:
      if(real(text) != text or resolve_if_guarded(text) == nil or socket?(text),
        do: text,
        else: redirect(text)
      )

  defp redirect_if_path(text), do: text

  # A PostgreSQL socket is configured by its directory, so that counts as a socket too.
  defp socket?(path) do
    case :prim_file.list_dir(path) do
      {:ok, names} -> Enum.any?(names, &List.starts_with?(&1, ~c".s.PGSQL."))
      {:error, _} -> match?(%{type: :other}, Copy.stat(path))
    end
  end

  @doc "Returns the name by which this VM reaches its copy of a file. Other names are unchanged."
  @spec redirect(:file.name_all()) :: :file.name_all()
  def redirect(name) do
    with path when is_binary(path) <- real_path_if_copied(name),
         _ = Copy.fetch(path),
         :absolute <- :filename.pathtype(name) do
      slash = if path_to_string(name) |> String.ends_with?("/"), do: "/", else: ""
      copy = layout().tree <> path <> slash
      if is_list(name), do: :unicode.characters_to_list(copy), else: copy
    else
      _ -> name
    end
  end

  # Returns the real path of `name` if this VM should use a copy of it, or else nil.
  defp real_path_if_copied(name) do
    with text when is_binary(text) and text != "" <- path_to_string(name),
         absolute when is_binary(absolute) <- absolute_path(text) do
      copy = strip_copy_prefix(Path.expand(absolute))
      if copy, do: if(not compiled_code?(copy), do: copy), else: resolve_if_guarded(absolute)
    else
      _ -> nil
    end
  end

  # Follows symlinks, and returns the resulting path if it passes through a guarded directory, as
  # `$PWD/../shared` does. Otherwise returns nil.
  defp resolve_if_guarded(absolute) do
    if not within?(Path.expand(absolute), layout().real) do
      path = walk_to_guarded("/", tl(Path.split(absolute)), @max_links)
      if path && not within?(path, layout().real), do: path
    end
  end

  defp walk_to_guarded(at, names, links) do
    cond do
      within?(at, layout().guarded) -> Path.expand(Path.join([at | names]))
      names == [] or links == 0 -> nil
      true -> follow_if_symlink(Path.expand(Path.join(at, hd(names))), tl(names), links)
    end
  end

  defp follow_if_symlink(next, names, links) do
    case :prim_file.read_link_all(next) do
      {:ok, link} ->
        target = Path.absname(path_to_string(link), Path.dirname(next))
        walk_to_guarded("/", tl(Path.split(target)) ++ names, links - 1)

      {:error, _} ->
        walk_to_guarded(next, names, links)
    end
  end

  defp path_to_string(name) when is_list(name), do: :unicode.characters_to_binary(name)
  defp path_to_string(name), do: name

  defp absolute_path("/" <> _ = path), do: path
  defp absolute_path(path), do: with({:ok, cwd} <- :prim_file.get_cwd(), do: "#{cwd}/#{path}")

  # Compiled modules are not copied: all VMs read them from the code path.
  defp compiled_code?(path),
    do:
      Enum.any?(Path.split(path), &(&1 in ["ebin", "consolidated"])) and
        within?(path, layout().lazy)

  defp strip_directory(path, tree) do
    size = byte_size(tree)
    if String.starts_with?(path, tree <> "/"), do: binary_part(path, size, byte_size(path) - size)
  end

  @spec within?(Path.t(), [Path.t()]) :: boolean
  def within?(path, directories),
    do: Enum.any?(directories, &(path == &1 or String.starts_with?(path, &1 <> "/")))
end
