defmodule Netsplit.Explore.Modules do
  @moduledoc "Reads the compiled modules of the project and its dependencies, each when it is first needed."

  alias Netsplit.{Cache, Rewrite}
  alias Netsplit.Drill.Places
  alias Netsplit.Reach.Compiled

  @typedoc """
  `handlers` has a server's clauses, each with the atom that its message starts with.
  `defaults` maps a form with default arguments to the full arity, and the positions of its parameters.
  No process of a module that is `framework?` runs the user's code in a drill.
  """
  @type t :: %{
          functions: %{atom => [tuple]},
          handlers: [{atom, atom, [tuple]}],
          heads: %{{atom, arity} => [{[tuple], [tuple]}]},
          defaults: %{{atom, arity} => {arity, [non_neg_integer]}},
          attributes: keyword,
          exports: keyword(arity),
          behaviours: [module],
          framework?: boolean
        }

  @handlers [:handle_call, :handle_cast, :handle_info, :handle_continue]
  @frameworks [Ecto.Repo, Mix.Task, Plug, Phoenix.Socket, Phoenix.Presence, Nebulex.Cache]

  @doc "The user's modules."
  @spec own() :: [module]
  def own,
    do: once(:own, fn -> files() |> Map.keys() |> Enum.filter(&Places.own?/1) |> Enum.sort() end)

  @doc "The name of the application that has a module. It is nil for OTP and Elixir."
  @spec application(term) :: String.t() | nil
  def application(module),
    do: with(file when file != nil <- files()[module], do: Enum.at(Path.split(file), -3))

  @doc "The modules of an application, by the names of the functions that they export."
  @spec exporting(String.t() | nil) :: %{atom => [{module, arity}]}
  def exporting(name) do
    once({:exporting, name}, fn ->
      exports =
        for {module, file} <- files(),
            application(module) == name,
            {:ok, {_, [exports: exports]}} = :beam_lib.chunks(File.read!(file), [:exports]),
            {function, arity} <- exports,
            do: {function, {module, arity}}

      Enum.group_by(Enum.sort(exports), &elem(&1, 0), &elem(&1, 1))
    end)
  end

  @spec get(module) :: t
  def get(module) do
    once({:module, module}, fn ->
      file = Map.fetch!(files(), module)
      key = {Cache.stamp([file]), __MODULE__.module_info(:md5), Compiled.module_info(:md5)}
      Cache.fetch("#{module}.explore", key, fn -> read(File.read!(file)) end)
    end)
  end

  @doc "Computes a value once in this process."
  @spec once(term, function) :: term
  def once(key, compute) do
    with :none <- Process.get({__MODULE__, key}, :none),
         do: tap(compute.(), &Process.put({__MODULE__, key}, &1))
  end

  defp files do
    once(:files, fn ->
      for path <- Enum.map(:code.get_path(), &to_string/1),
          Path.basename(path) == "ebin" and Netsplit.Files.real(path) != path,
          {:ok, names} <- [File.ls(path)],
          name <- names,
          Path.extname(name) == ".beam",
          into: %{},
          do: {String.to_atom(Path.rootname(name)), Path.join(path, name)}
    end)
  end

  defp read(beam) do
    {:ok, {_, chunks}} = :beam_lib.chunks(beam, [:exports, :imports, :attributes])
    %{exports: exports, imports: imports, attributes: attributes} = Map.new(chunks)
    forms = with {:ok, forms} <- Rewrite.forms(beam), do: forms, else: (_ -> [])
    behaviours = for {key, names} <- attributes, key in [:behaviour, :behavior], do: names
    behaviours = Enum.concat(behaviours)

    clauses =
      for {:function, _, name, arity, clauses} <- forms,
          name != :__info__,
          {:clause, _, patterns, guards, _} = clause <- clauses do
        references = Enum.uniq(Compiled.references(clause))
        %{name: name, arity: arity, head: {patterns, List.flatten(guards)}, uses: references}
      end

    # Without debug info, each function may call all that the module does.
    unread = for {name, _} <- exports, do: {name, for({m, f, _} <- imports, do: {:call, m, f})}

    read =
      for {name, uses} <- Enum.group_by(clauses, & &1.name, & &1.uses),
          do: {name, Enum.uniq(Enum.concat(uses))}

    %{
      functions: Map.new(if forms == [], do: unread, else: read),
      handlers:
        for(
          %{name: name, head: {[message | _], _}, uses: uses} when name in @handlers <- clauses,
          do: {name, tag(message), uses}
        ),
      heads:
        clauses
        |> Enum.group_by(&{&1.name, &1.arity}, & &1.head)
        |> Map.new(fn {key, heads} -> {key, Enum.take(heads, 3)} end),
      defaults: Map.new(Enum.flat_map(forms, &default/1)),
      attributes:
        for(
          {:attribute, _, key, value} when key in [:spec, :type, :opaque] <- forms,
          do: {key, value}
        ),
      exports: exports,
      behaviours: behaviours,
      framework?:
        Netsplit.Record.Modules.web?(%{exports: exports}) or
          List.keymember?(imports, Plug.Conn, 0) or Enum.any?(behaviours, &(&1 in @frameworks))
    }
  end

  defp default(
         {:function, _, name, arity,
          [{:clause, _, patterns, [], [{:call, _, {:atom, _, name}, arguments}]}]}
       )
       when length(arguments) > arity do
    positions =
      for {:var, _, var} <- patterns,
          at = Enum.find_index(arguments, &match?({:var, _, ^var}, &1)),
          do: at

    if length(positions) == arity, do: [{{name, arity}, {length(arguments), positions}}], else: []
  end

  defp default(_form), do: []

  defp tag({:atom, _, atom}), do: atom
  defp tag({:tuple, _, [first | _]}), do: tag(first)
  defp tag({:match, _, left, right}), do: tag(left) || tag(right)
  defp tag(_pattern), do: nil
end
