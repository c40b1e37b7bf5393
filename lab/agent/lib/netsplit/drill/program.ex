defmodule Netsplit.Drill.Program do
  @moduledoc """
  Compiles and runs the expressions of a drill.

  They are compiled into one function, which runs the setup and returns the other expressions as
  closures over its variables. If there is a setup, a node can run no expression until it has
  received those closures.
  """

  alias Netsplit.Drill.{Clock, Elements, Evaluation, Outline, Places, Script, Text}
  alias Netsplit.Source

  @module Netsplit.Drill.Expressions
  @rebuilt_module Netsplit.Drill.OwnVersion
  @closures {__MODULE__, :closures}
  @observe_timeout 10_000
  @failure_tags [:error, :timeout, :aborted, :badrpc]

  @doc """
  Compiles the drill. Returns its invariants and targets (the location of the user function that
  each expression calls). Raises if an expression cannot run.
  """
  @spec compile(map) :: map
  def compile(program) do
    invariants = Enum.with_index(program[:invariants] || [], &Map.put(&1, :key, &2))

    parts =
      for(key <- [:setup, :observe, :write, :steps], program[key], do: {key, program[key]}) ++
        for(invariant <- invariants, do: {invariant.key, invariant.expression}) ++
        for call <- program[:traffic] || [], do: {{:call, call.index}, call.expression}

    names = for %{kind: "unique-name", key: key} <- invariants, do: key
    beam = if parts != [], do: build(@module, program[:prelude], parts, names)
    {expanded, helpers} = if beam, do: expanded_code(beam), else: {[], []}
    calls = Map.new(expanded, fn {key, code} -> {key, calls(code)} end)
    if program[:steps], do: check_script(expanded[:steps], helpers, program.steps)
    for {key, source} <- parts, call <- calls[key] || [], do: check_defined(call, source)
    targets = Map.new(calls, fn {key, calls} -> {key, target(calls)} end)
    own = for {key, code} <- expanded, !targets[key], reaches_own?(code, helpers), do: key

    code = beam && Clock.rewrite_or_keep(beam)
    if code != beam, do: load(code)

    :persistent_term.put(__MODULE__, %{
      code: code,
      invariants: invariants,
      version: program[:version],
      source: {program[:prelude], parts, names}
    })

    :persistent_term.put(@closures, %{})
    if beam != nil and program[:setup] == nil, do: :persistent_term.put(@closures, closures())

    %{
      targets: Map.filter(targets, fn {key, place} -> is_atom(key) and place != nil end),
      own: Enum.filter(own, &is_atom/1),
      calls:
        for(
          {{:call, index} = key, place} <- targets,
          do: Places.put(%{index: index, own: key in own}, :target, place)
        ),
      invariants: Enum.map(invariants, &describe(&1, targets[&1.key], &1.key in own))
    }
  end

  defp build(name, prelude, parts, names) do
    for {_, source} <- parts, source[:quoted] == nil, error = Source.syntax_error(source) do
      raise "`#{source.text}` is not valid Elixir: #{error}"
    end

    path = Enum.find_value(parts, fn {_, source} -> source[:place][:path] end)
    file = Path.expand(path || "nofile", Netsplit.Node.project().root)
    quoted = Map.new(parts, fn {key, source} -> {key, Source.quoted(source, file)} end)
    {setup, quoted} = Map.pop(quoted, :setup)
    {names, quoted} = Map.split(quoted, names)
    closures = for {key, code} <- quoted, do: {key, closure(key, code)}

    module =
      quote do
        defmodule unquote(name) do
          unquote(Source.quoted(prelude, file))

          def __names__, do: %{unquote_splicing(Map.to_list(names))}

          def __drill__ do
            unquote(setup)
            %{unquote_splicing(closures), variables: binding()}
          end
        end
      end

    case Source.compile(module, file) do
      {:ok, modules} ->
        Keyword.fetch!(modules, name)

      %{error: error, line: line} ->
        error = if quoted[:steps], do: Script.Syntax.explain(error), else: error
        raise "#{location_prefix(path, line)}the drill does not compile: #{error}"
    end
  end

  defp closure(:write, code),
    do: quote(do: fn unquote({:i, [generated: true], nil}) -> unquote(code) end)

  defp closure({:call, _index}, code) do
    variables = for name <- [:key, :i, :started], do: {name, [generated: true], nil}
    quote(do: fn unquote_splicing(variables) -> unquote(code) end)
  end

  defp closure(_key, code), do: quote(do: fn -> unquote(code) end)

  defp location_prefix(nil, _line), do: ""
  defp location_prefix(path, line) when line in [nil, 0], do: "#{path}: "
  defp location_prefix(path, line), do: "#{path}:#{line}: "

  # Returns the macro-expanded AST of each drill expression, and of the file's helper functions.
  defp expanded_code(beam) do
    definitions = (Outline.elixir_debug_info(beam) || %{})[:definitions] || []

    bodies =
      for {{name, _}, _, _, clauses} <- definitions, {_, _, _, body} <- clauses, do: {name, body}

    {drill, helpers} = Keyword.split(bodies, [:__drill__])

    parts =
      for {_, body} <- drill,
          {{:%{}, _, closures}, setup} = List.pop_at(Source.forms(body), -1),
          part <- [{:setup, setup} | List.keydelete(closures, :variables, 0)],
          do: part

    {parts, helpers}
  end

  # The remote calls, the outermost first.
  defp calls(code),
    do: for({{:call, m, f, arity}, _} <- Outline.facts(code, 0), do: {m, f, arity})

  defp reaches_own?(code, helpers) do
    {called, others} = split_called(code, helpers)

    Enum.any?(Outline.facts(code, 0), fn {fact, _line} -> own?(fact) end) or
      (called != [] and reaches_own?(Keyword.values(called), others))
  end

  defp own?({:call, module, _name, _arity}), do: Places.own?(module)

  # One of the user's modules, or a name that their supervisor gives to a process.
  defp own?({:atom, atom}),
    do: Places.own?(atom) or (Places.in_supervisor?(atom) and not Code.ensure_loaded?(atom))

  # Rejects calls to undefined functions up front, at their own line, instead of letting them fail
  # inside `on`. Follows helper functions.
  defp check_script(code, helpers, source) do
    for {{:call, module, name, arity}, line} <- Outline.facts(code, source.place.line),
        do: check_defined({module, name, arity}, put_in(source.place.line, line))

    {called, others} = split_called(code, helpers)
    if called != [], do: check_script(Keyword.values(called), others, source)
  end

  defp split_called(code, helpers) do
    names = for {name, _, _} <- Macro.prewalker(code), is_atom(name), do: name
    Keyword.split(helpers, names)
  end

  # `and` and `or` may expand to operators of `:erlang`, which are not functions.
  defp check_defined({module, name, arity}, source) do
    unless module == :erlang or
             (Code.ensure_loaded?(module) and function_exported?(module, name, arity)) do
      raise "#{location_prefix(source[:place][:path], source[:place][:line])}`#{Text.one_line(source.text)}` calls " <>
              "#{Exception.format_mfa(module, name, arity)}, which is undefined or private."
    end
  end

  defp target(calls),
    do: Enum.find_value(calls, fn {m, f, arity} -> Places.function(m, f, arity) end)

  defp describe(%{kind: kind, key: key, expression: expression} = invariant, target, own?) do
    name =
      if kind == "unique-name",
        do: name_text(apply(@module, :__names__, [])[key]),
        else: invariant.name

    described = if own?, do: %{kind: kind, name: name, own: true}, else: %{kind: kind, name: name}
    described |> Places.put(expression[:place]) |> Places.put(:target, target)
  end

  defp name_text({:global, name}), do: Text.name(name)
  defp name_text({:via, _registry, name}), do: Text.name(name)
  defp name_text(name), do: Text.name(name)

  defp closures, do: apply(@module, :__drill__, [])

  defp load(code) do
    :code.purge(@module)
    {:module, _} = :code.load_binary(@module, ~c"drill", code)
  end

  @doc "Runs the setup. Its process lives on, so that the tables and processes that it owns do too."
  @spec setup() :: String.t()
  def setup do
    live_on = fn ->
      # Trap exits, so that one linked process's exit does not kill the others.
      Process.flag(:trap_exit, true)
      Process.sleep(:infinity)
    end

    case Evaluation.await(Evaluation.start(&closures/0, live_on), :infinity) do
      {:ok, closures} ->
        :persistent_term.put(@closures, closures)
        %{code: code, version: version} = :persistent_term.get(__MODULE__)
        Base.encode64(:erlang.term_to_binary({code, version, closures}))

      {:error, why} ->
        raise why
    end
  end

  @doc "Installs the closures that `setup/0` returned, on this node or another."
  @spec bind(String.t()) :: nil
  def bind(encoded) do
    {code, version, closures} = :erlang.binary_to_term(Base.decode64!(encoded))

    # Load the setup node's module: a closure needs the exact code that created it, and macros may
    # expand differently on each node.
    if :beam_lib.md5(code) != {:ok, {@module, apply(@module, :module_info, [:md5])}},
      do: load(code)

    :persistent_term.put(@closures, closures)
    if version != :persistent_term.get(__MODULE__).version, do: rebuild(closures.variables)
    nil
  end

  # Recompiles the expressions during a deploy, so that they use this version's structs and
  # macros. Only the setup's variables are carried over.
  defp rebuild(variables) do
    {prelude, parts, names} = :persistent_term.get(__MODULE__).source
    {{:setup, setup}, others} = List.keytake(parts, :setup, 0)

    directives =
      for {name, _, _} = form when name in [:alias, :import, :require] <-
            Source.forms(Source.quoted(setup, "nofile")),
          do: form

    pattern = for {name, _} <- variables, do: {name, {name, [generated: true], nil}}
    given = quote(do: unquote(pattern) = :persistent_term.get(unquote(@closures)).variables)

    build(
      @rebuilt_module,
      prelude,
      [{:setup, Source.source({:__block__, [], directives ++ [given]}, 1)} | others],
      names
    )

    :persistent_term.put(@closures, apply(@rebuilt_module, :__drill__, []))
  end

  @doc """
  Returns a query for each invariant that must hold even during a fault, to run in each look.
  """
  @spec invariant_queries() :: [{String.t(), function}]
  def invariant_queries do
    for %{kind: kind, name: name, key: key} <- :persistent_term.get(__MODULE__).invariants,
        kind != "eventually",
        holds? = part(key),
        do: {"the invariant #{inspect(name)}", fn -> facts(kind, name, holds?.()) end}
  end

  defp facts("always", name, value) when value in [nil, false], do: [{:broken, name}]

  defp facts("at-most-one", name, value) when value == true or is_pid(value),
    do: [{:name, :role, name, Text.label(node())}]

  defp facts(kind, _name, value) when kind == "always" or value in [nil, false], do: []

  # Reject other values: `{:error, :no_quorum}` and `:follower` are truthy, and would make every
  # node a leader.
  defp facts(_kind, name, value) do
    [
      {:unread,
       "the invariant #{inspect(name)}: it returned #{short_text(value)}, not true or false"}
    ]
  end

  @doc """
  Evaluates `observe` and each `eventually`. Includes the observed value's elements for diffing,
  unless its digest is in `known`.
  """
  @spec read([String.t()]) :: map
  def read(known) do
    goals =
      for %{kind: "eventually", name: name, key: key} <-
            :persistent_term.get(__MODULE__).invariants,
          holds? = part(key),
          do: {name, holds?}

    observed = if part(:observe), do: %{observed: observe(known)}, else: %{}

    if goals == [],
      do: observed,
      else: Map.put(observed, :unmet, Enum.flat_map(goals, &unmet_goal/1))
  end

  defp unmet_goal({name, holds?}) do
    case evaluate(holds?) do
      {:ok, value} ->
        if failure_value?(value), do: [%{name: name, answer: short_text(value)}], else: []

      {:error, why} ->
        [%{name: name, answer: why}]
    end
  end

  defp observe(known) do
    case evaluate(part!(:observe)) do
      {:ok, value} -> if part(:write), do: stored_counters(value), else: summary(value, known)
      {:error, why} -> %{error: why}
    end
  end

  defp evaluate(function) do
    with :timeout <- Evaluation.run(function, @observe_timeout),
         do: {:error, "it did not return within #{div(@observe_timeout, 1_000)} s"}
  end

  defp summary(value, known) do
    text = Text.value(value)
    summary = %{text: Text.shorten(text), digest: Text.digest(text)}
    if summary.digest in known, do: summary, else: Map.put(summary, :elements, Elements.of(value))
  end

  defp short_text(value), do: Text.shorten(Text.value(value))

  defp stored_counters(value) do
    items = items(value)

    if items != nil and Enum.all?(items, &is_integer/1) do
      %{values: Enum.sort(items)}
    else
      %{
        error:
          "it returned #{short_text(value)}. With `write`, it must return the stored " <>
            "values of `i`: a list, a MapSet or the keys of a map, also inside `{:ok, …}`"
      }
    end
  end

  defp items({:ok, value}), do: items(value)
  defp items(%MapSet{} = set), do: MapSet.to_list(set)
  defp items(map) when is_map(map) and not is_struct(map), do: Map.keys(map)
  defp items(list) when length(list) >= 0, do: list
  defp items(_other), do: nil

  @spec write(integer, timeout) :: map
  def write(i, timeout) do
    write = part!(:write)

    case Evaluation.run(fn -> try_write(write, i) end, timeout) do
      {:ok, outcome} -> outcome
      {:error, why} -> unacknowledged(why)
      :timeout -> unacknowledged("no answer within #{timeout} ms")
    end
  end

  defp try_write(write, i) do
    value = write.(i)
    if failure_value?(value), do: unacknowledged(Text.value(value)), else: %{acknowledged: true}
  catch
    kind, reason ->
      why = Text.failure(kind, reason, __STACKTRACE__)
      Places.put(unacknowledged(why), Places.frame(__STACKTRACE__))
  end

  defp failure_value?(value) when tuple_size(value) > 0, do: elem(value, 0) in @failure_tags
  defp failure_value?(value), do: value in [nil, false, :error, :timeout]

  defp unacknowledged(answer), do: %{acknowledged: false, answer: Text.shorten(answer)}

  defp part(key), do: :persistent_term.get(@closures)[key]

  @spec part!(term) :: function
  def part!(key),
    do: part(key) || raise("this node has no #{inspect(key)} yet: the setup has not run.")
end
