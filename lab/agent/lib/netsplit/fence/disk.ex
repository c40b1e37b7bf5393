defmodule Netsplit.Fence.Disk do
  @moduledoc """
  The file part of the fence: blocks a write outside the lab's folders, unless its folder is
  allowed. No path is changed here, so the VM, its NIFs and its programs see the same files.
  """

  alias Netsplit.{Fence, Files}
  alias Netsplit.Fence.{Caller, Exemptions, Strict}
  alias Netsplit.Files.Copy

  @typedoc "`:content` changes what a symlink points to, and `:name` the symlink itself."
  @type change :: :content | :name

  # What each function changes at its leading arguments.
  @changes %{
    open: [:content],
    write_file: [:content],
    write_file_info: [:content],
    copy: [nil, :content],
    delete: [:name],
    del_dir: [:name],
    make_dir: [:name],
    rename: [:name, :name],
    make_link: [:content, :name],
    make_symlink: [nil, :name]
  }
  @devices ~w(/dev/null /dev/zero /dev/tty /dev/stdout /dev/stderr)
  @max_links 40

  # They hold the files of many programs, so a report never advises allowing one of them.
  @common_folders ~w(/ /tmp /var /var/tmp /var/lib /var/log /var/run /run /opt /srv /mnt /etc)
  @common_in_home ["." | ~w(.cache .config .local .local/share .local/state Library Documents)]

  @spec intercepted_functions() :: [atom]
  def intercepted_functions, do: Map.keys(@changes)

  @spec start(Fence.settings()) :: :ok
  def start(%{writable: writable, folders: allowed}) do
    in_home = Enum.map(@common_in_home, &Path.join(System.get_env("HOME", "/"), &1))

    folders =
      for {kind, paths} <- [
            own: writable ++ Exemptions.files(),
            allowed: allowed,
            common: @common_folders ++ in_home
          ],
          into: %{},
          do: {kind, Enum.map(paths, &resolve_path(&1, true))}

    :persistent_term.put(__MODULE__, folders)
  end

  defp folders(kind), do: Map.fetch!(:persistent_term.get(__MODULE__), kind)

  @spec call(:prim_file, atom, [term]) :: term
  def call(:prim_file, function, arguments) do
    changes = if reads_only?(function, arguments), do: [], else: @changes[function]

    refused = fn {change, name} -> change && refusal(function, change, name) end

    Enum.find_value(Enum.zip(changes, arguments), refused) ||
      apply(:prim_file, function, arguments)
  end

  defp reads_only?(:open, [_, modes]),
    do: not Enum.any?([:write, :append, :exclusive], &(&1 in modes))

  defp reads_only?(_function, _arguments), do: false

  @spec in_lab?(Path.t()) :: boolean
  def in_lab?(path), do: Files.within?(resolve_path(path, true), folders(:own))

  @doc "The result of a write that may not go ahead, or else nil."
  @spec refusal(atom, change, term) :: {:error, atom} | nil
  def refusal(function, change, name) do
    with false <- path_to_string(name) in @devices,
         path when is_binary(path) <- resolve_path(name, change == :content),
         false <- Files.within?(path, folders(:own)) do
      failure(function, path) || if admit(function, path) == :refused, do: {:error, :eacces}
    else
      _ -> nil
    end
  end

  # A write that fails anyway is not reported. `File.mkdir_p/1` and `File.rm_rf/1` make many.
  defp failure(function, path) do
    case {function, Copy.stat(path)} do
      {:make_dir, %{}} -> {:error, :eexist}
      {removal, nil} when removal in [:delete, :del_dir] -> {:error, :enoent}
      {_, nil} -> if missing?(Path.dirname(path)), do: {:error, :enoent}
      _ -> nil
    end
  end

  defp missing?(path), do: :prim_file.read_link_info(path) == {:error, :enoent}

  defp admit(function, path) do
    parent = Path.dirname(path)
    folder = if parent in folders(:common), do: path, else: parent
    target = if folder == path, do: "write to #{path}", else: "write in #{folder}"

    cond do
      not (allowed?(function, path) or Exemptions.project_file?(Caller.place())) ->
        Fence.block(target, %{folder: folder})

      Strict.on?() and dets_or_mnesia?(path) ->
        :permitted

      true ->
        Fence.admit(:write, target)
    end
  end

  # An allowed folder may be created with its parents.
  defp allowed?(function, path) do
    Files.within?(path, folders(:allowed)) or
      (function == :make_dir and Enum.any?(folders(:allowed), &Files.within?(&1, [path])))
  end

  # They write at times of their own, and stop if they cannot.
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
  def resolve_path(name, follow?) do
    with text when is_binary(text) and text != "" <- path_to_string(name),
         {:ok, directory} <- :prim_file.get_cwd() do
      walk("/", segments(text, directory), follow?, @max_links)
    else
      _ -> nil
    end
  end

  defp walk(at, [], _follow?, _links), do: at
  defp walk(at, ["." | names], follow?, links), do: walk(at, names, follow?, links)
  defp walk(at, [".." | names], follow?, links), do: walk(Path.dirname(at), names, follow?, links)
  defp walk(at, [name], false, _links), do: Path.join(at, name)

  defp walk(at, [name | names], follow?, links) do
    next = Path.join(at, name)

    case links > 0 and :prim_file.read_link_all(next) do
      {:ok, link} -> walk("/", segments(link, at) ++ names, follow?, links - 1)
      _ -> walk(next, names, follow?, links)
    end
  end

  defp segments(name, directory),
    do: tl(Path.split(Path.absname(path_to_string(name), path_to_string(directory))))

  defp path_to_string(name) when is_binary(name), do: name

  defp path_to_string(name) when is_list(name) or is_atom(name),
    do: :unicode.characters_to_binary(:filename.flatten(name))

  defp path_to_string(_other), do: nil
end
