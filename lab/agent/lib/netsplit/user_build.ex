defmodule Netsplit.UserBuild do
  @moduledoc """
  Seeds the lab's build of an application from the user's build, without modifying that.

  Mix recompiles a project whose directory changed, so paths in the modules and the manifest are
  rewritten to the mirror (the lab's copy of the project). Sources that may depend on their
  directory in other ways are marked stale, and Mix recompiles them.

  Reads use `:prim_file`, because `Netsplit.Files` redirects `File` into the mirror.
  """

  alias Netsplit.{Cache, Files}

  @manifest ".mix/compile.elixir"
  @environment_reads ~w(__DIR__ __ENV__.file File.cwd Path.expand Path.absname
                         System.get_env System.fetch_env)

  @doc "Copies the user's build, unless the lab has one or the user's is missing or unsupported."
  @spec adopt(Path.t(), Path.t(), Path.t()) :: term
  def adopt(theirs, ours, directory) do
    if not File.exists?(Path.join(ours, @manifest)) and adoptable?(theirs) do
      try do
        copy(theirs, ours, directory)
      rescue
        _ -> File.rm_rf!(ours)
      end
    end
  end

  # Rejects builds with a checkpoint (left by a failed compilation), a `priv` that is not a
  # symlink (it may contain a built NIF), or non-ASCII paths (their charlists differ from their
  # bytes).
  defp adoptable?(theirs) do
    %{mirror: mirror, roots: roots} = Files.layout()
    manifests = list_directory(Path.join(theirs, ".mix"))
    others = list_directory(theirs) -- ~w(.mix ebin consolidated)

    "compile.elixir" in manifests and not Enum.any?(manifests, &(&1 =~ ~r/checkpoint|\.cp$/)) and
      Enum.all?(others, &match?({:ok, _}, :prim_file.read_link(Path.join(theirs, &1)))) and
      Enum.all?([mirror | roots], &List.ascii_printable?(String.to_charlist(&1)))
  end

  defp copy(theirs, ours, directory) do
    [from, to] = for build <- [theirs, ours], do: &Path.join(build, &1)
    stored = read!(from.(@manifest))
    manifest = :erlang.binary_to_term(relocate_paths(stored))
    for name <- ~w(ebin .mix), do: File.mkdir_p!(to.(name))

    sources =
      mark_stale(elem(manifest, 2), fn source, modules ->
        files = for module <- modules, do: "ebin/#{module}.beam"
        beams = Enum.map(files, &relocate_module(from.(&1)))
        file = Path.expand(source, directory)

        stale? =
          nil in beams or reads_environment?(file) or edited_unseen?(file, from.(@manifest))

        if not stale?, do: Enum.zip_with(files, beams, &File.write!(to.(&1), &2))
        stale?
      end)

    # Mix checks the Elixir and OTP versions in the `_scm` file, and `compile_env` in the `.app`
    # file.
    [scm, app] = ["#{@manifest}_scm", "ebin/#{Path.basename(ours)}.app"]
    for name <- [scm, app], do: File.write!(to.(name), read!(from.(name)))
    File.touch!(to.(scm), mtime(from.(scm)))
    # Backdate the `.app` file so that Mix regenerates it, since it contains the user's paths.
    File.touch!(to.(app), {{2000, 1, 1}, {0, 0, 0}})

    # Touching this makes Mix compare the config and locked versions with those in the manifest.
    File.touch!(to.(".mix/compile.lock"))
    # Abort if the user recompiled during the copy.
    ^stored = read!(from.(@manifest))
    Cache.write(to.(@manifest), :erlang.term_to_binary(put_elem(manifest, 2, sources)))
    File.touch!(to.(@manifest), mtime(from.(@manifest)))
  end

  # Marks a source as stale by setting its size to -1. Older manifests use a list instead of a
  # map.
  defp mark_stale(%{} = sources, stale?),
    do: Map.new(sources, fn {path, record} -> {path, mark_stale(record, path, 1, stale?)} end)

  defp mark_stale(sources, stale?), do: Enum.map(sources, &mark_stale(&1, elem(&1, 1), 2, stale?))

  defp mark_stale(record, path, size_at, stale?)
       when elem(record, 0) == :source and is_integer(elem(record, size_at)) do
    modules = elem(record, tuple_size(record) - 1)
    if modules == [] or stale?.(path, modules), do: put_elem(record, size_at, -1), else: record
  end

  defp reads_environment?(file) do
    case File.read(file) do
      {:ok, text} -> String.contains?(text, @environment_reads)
      {:error, _} -> true
    end
  end

  # Mix misses an edit that keeps the size and the mtime. The ctime of the user's file shows it.
  defp edited_unseen?(file, manifest) do
    [source, built] = [
      stat(String.replace_prefix(file, Files.layout().mirror, "")),
      stat(manifest)
    ]

    source.mtime <= built.mtime and source.ctime > built.ctime
  end

  defp relocate_module(file) do
    with {:ok, beam} <- :prim_file.read_file(file),
         {:ok, _, chunks} <- :beam_lib.all_chunks(beam),
         %{~c"CInf" => info, ~c"Dbgi" => debug, ~c"Attr" => attributes} = all <- Map.new(chunks),
         # Require a module that was compiled in this project's directory, with debug info.
         true <- relocate_paths(info) != info and not String.ends_with?(debug, "none"),
         constants = [attributes, all[~c"StrT"] | literals(all[~c"LitT"])],
         false <- Enum.any?(constants, &contains_project_path?/1),
         {:ok, moved} <- :beam_lib.build_module(Enum.map(chunks, &relocate_chunk/1)) do
      moved
    else
      _ -> nil
    end
  end

  # Whether a constant contains a path under the project's top-level directory, since `..` may
  # have led out of the project. Source file paths, as embedded by `Logger` and Ecto, are
  # harmless.
  defp contains_project_path?(bytes) do
    tops = for root <- Files.layout().roots, do: Path.join(Enum.take(Path.split(root), 2))
    rest = replace_paths(bytes, &if(Path.extname(&1) in ~w(.ex .eex .heex), do: "", else: &1))
    String.contains?(rest, Files.layout().roots ++ Enum.map(tops, &(&1 <> "/")))
  end

  defp relocate_chunk({~c"LitT" = id, <<size::32, _::binary>> = chunk}) do
    terms =
      for term <- literals(chunk), new = relocate_paths(term), do: [<<byte_size(new)::32>>, new]

    table = IO.iodata_to_binary([<<length(terms)::32>> | terms])

    if size == 0,
      do: {id, <<0::32>> <> table},
      else: {id, <<byte_size(table)::32>> <> :zlib.compress(table)}
  end

  defp relocate_chunk({id, term}) when id in [~c"CInf", ~c"Dbgi", ~c"Attr"],
    do: {id, relocate_paths(term)}

  defp relocate_chunk(other), do: other

  defp literals(nil), do: []

  # Since OTP 28 the literals are not compressed, and their size is given as 0.
  defp literals(<<size::32, stored::binary>>) do
    <<_count::32, table::binary>> = if size == 0, do: stored, else: :zlib.uncompress(stored)
    for <<length::32, term::binary-size(length) <- table>>, do: term
  end

  # Rewrites paths without decoding the term, to get exactly the bytes that the compiler would
  # write. A module's MD5 depends on them, and a deploy drill compares MD5s between versions.
  defp relocate_paths(<<131, 80, _size::32, compressed::binary>>) do
    term = relocate_paths(:zlib.uncompress(compressed))
    <<131, 80, byte_size(term)::32>> <> :zlib.compress(term)
  end

  defp relocate_paths(term), do: replace_paths(term, &(Files.layout().mirror <> &1))

  # In the external term format, 109 starts a binary and 107 a charlist.
  defp replace_paths(bytes, replace) do
    %{roots: roots} = Files.layout()

    {parts, done} =
      for {at, _} <- :binary.matches(bytes, roots),
          {tag, width} <- [{109, 4}, {107, 2}],
          at > width and :binary.at(bytes, at - width - 1) == tag,
          size = :binary.decode_unsigned(binary_part(bytes, at - width, width)),
          at + size <= byte_size(bytes) and Files.within?(binary_part(bytes, at, size), roots),
          reduce: {[], 0} do
        {parts, done} ->
          path = replace.(binary_part(bytes, at, size))
          before = binary_part(bytes, done, at - width - done)
          {[parts, before, <<byte_size(path)::size(width)-unit(8)>>, path], at + size}
      end

    IO.iodata_to_binary([parts, binary_part(bytes, done, byte_size(bytes) - done)])
  end

  defp read!(file) do
    {:ok, bytes} = :prim_file.read_file(file)
    bytes
  end

  defp mtime(file), do: stat(file).mtime

  defp stat(file) do
    {:ok, info} = :prim_file.read_file_info(file, time: :posix)
    File.Stat.from_record(info)
  end

  defp list_directory(directory) do
    case :prim_file.list_dir(directory) do
      {:ok, names} -> Enum.map(names, &to_string/1)
      {:error, _} -> []
    end
  end
end
