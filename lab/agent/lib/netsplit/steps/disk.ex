defmodule Netsplit.Steps.Disk do
  @moduledoc """
  Treats directories as stores. Each node has its own copy of the project, and files that the
  application creates elsewhere are hidden from the other node. Files written by a test, and
  shared directories, are visible on both.
  """

  alias Netsplit.Files
  alias Netsplit.Record.Modules
  alias Netsplit.Steps.{Journal, Program, Restart, Sharing, State}

  @read_functions ~w(read_file read_file_info read_link_info read_file_type list_dir)a
  @write_functions ~w(write_file delete make_dir)a

  @spec file_calling_modules() :: [module]
  def file_calling_modules,
    do: [File, File.Stream, Collectable.File.Stream, Enumerable.File.Stream, Plug.Static]

  @spec operation?(mfa) :: boolean
  def operation?({module, function, _}),
    do: module in [:file, :prim_file, :elixir_utils] and path_access(function, [nil, []]) != []

  defp path_access(function, _) when function in @read_functions, do: [:read]
  defp path_access(function, _) when function in @write_functions, do: [:write]
  defp path_access(:copy, _), do: [:read, :write]
  defp path_access(:rename, _), do: [:read, :write]

  defp path_access(:open, [_, modes]),
    do:
      if(Enum.any?(List.wrap(modes), &(&1 in [:write, :append, :exclusive])),
        do: [:write],
        else: [:read]
      )

  defp path_access(_function, _arguments), do: []

  @spec call(module, atom, list) :: term
  def call(module, function, arguments) do
    uses = path_access(function, arguments)
    {paths, rest} = Enum.split(arguments, length(uses))
    apply(module, function, Enum.zip_with(paths, uses, &route_path(&1, &2, function)) ++ rest)
  end

  defp route_path({name, modes}, use, function) when is_list(modes),
    do: {route_path(name, use, function), modes}

  defp route_path(name, use, function) when is_binary(name) or is_list(name) do
    cond do
      State.get(:tester) == nil and State.home?() ->
        name

      Program.current_location().place ->
        route_app_path(name, Path.expand(name), use, function)

      State.get(:tester) == self() and !State.get({:test, :busy?}) ->
        route_test_path(name, Path.expand(name), use)

      use == :read ->
        route_app_path(name, Path.expand(name), use, function)

      true ->
        name
    end
  end

  defp route_path(device, _use, _function), do: device

  defp route_test_path(name, path, :write), do: tap(name, fn _ -> copy_later(path) end)

  defp route_test_path(name, path, :read),
    do: State.get({:test, {:written, Files.real(path)}}, name)

  defp route_app_path(name, _path, _use, :make_dir), do: name

  defp route_app_path(name, path, use, function) do
    store = directory_store(if function == :list_dir, do: path, else: Path.dirname(path))

    {here, real, absent?} =
      {node(), Files.real(path), match?({:error, _}, :file.read_file_info(path))}

    key = if function != :list_dir, do: :erlang.phash2(Path.basename(path))

    Journal.record_access(
      Map.put(store, :key, key),
      if(use == :read and absent?, do: :miss, else: use)
    )

    new? = use == :write and absent? and function != :delete and Journal.serving_step?()
    if new?, do: Restart.register_cleanup({:file, :delete, [path]})
    if use == :write and Sharing.shared?(store), do: copy_later(path)
    own = path_in_copy(path)

    creator =
      State.at_home(fn ->
        if use == :write, do: State.put({:test, {:written, real}}, own)
        if new?, do: State.put_new({:test, {:creator, path}}, here)
        State.get({:test, {:creator, path}}, here)
      end)

    if creator == here or Sharing.shared?(store), do: name, else: node_private_path(path)
  end

  defp path_in_copy(path),
    do: if(Files.real(path) == path, do: path, else: Files.layout().tree <> Files.real(path))

  defp node_private_path(path) do
    name = Path.join(System.get_env("TMPDIR"), Netsplit.Drill.Text.digest(path))
    tap(name, &Restart.register_cleanup({:file, :delete, [&1]}))
  end

  # Names the store after the first path segments. Deeper directories, and those with a digit,
  # usually belong to single records.
  defp directory_store(directory) do
    temporary = Path.relative_to(directory, System.get_env("TMPDIR"))

    parts =
      cond do
        temporary != directory ->
          ["$TMPDIR" | Path.split(temporary)]

        String.starts_with?(relative_directory(directory), "..") ->
          Path.split(Files.real(directory))

        true ->
          with ["_build", _, "lib", _ | rest] <- Path.split(relative_directory(directory)),
               do: rest
      end

    digits = Enum.map(0..9, &to_string/1)
    depth = if match?(["priv", "static" | _], parts) or hd(parts ++ [""]) == "/", do: 3, else: 2

    kept =
      parts
      |> Enum.take(depth)
      |> Enum.take_while(&(&1 != "." and not String.contains?(&1, digits)))

    %{
      kind: :files,
      name: "the folder #{if kept == [], do: "of the project", else: Path.join(kept)}"
    }
  end

  defp relative_directory(directory),
    do: Path.dirname(Modules.relative_path(Path.join(directory, " ")))

  # Defers copying to the other node until `synchronize/0`, because the file may still be open.
  defp copy_later(path) do
    {here, real, own} = {node(), Files.real(path), path_in_copy(path)}

    if State.second_node_joined?() and real != path,
      do: State.at_home(fn -> State.put({:test, {:copy, real}}, {here, own, real}) end)
  end

  @doc "Copies the pending files to the other node. Call it on node a, between steps."
  @spec synchronize() :: term
  def synchronize do
    for {from, source, real} <- State.take({:test, {:copy, :_}}),
        node <- State.nodes() -- [from] do
      content = :prim_file.read_file(source)
      State.on(node, fn -> mirror_file(Files.layout().tree <> real, content) end)
    end
  end

  defp mirror_file(path, {:error, :eisdir}), do: :filelib.ensure_path(path)
  defp mirror_file(path, {:error, _}), do: :file.delete(path)

  defp mirror_file(path, {:ok, content}) do
    if not :filelib.is_file(path), do: Restart.register_cleanup({:file, :delete, [path]})
    :filelib.ensure_dir(path)
    :file.write_file(path, content)
  end
end
