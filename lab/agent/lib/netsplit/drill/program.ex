defmodule Netsplit.Drill.Program do
  @moduledoc """
  Compiles and runs the expressions of a drill.

  They are compiled into one function, which runs the setup and returns the other expressions as
  closures over its variables. If there is a setup, a node can run no expression until it has
  received those closures.
  """

  alias Netsplit.Drill.{Clock, Elements, Evaluation, Outline, Places, Script, Text}
  alias Netsplit.{Result, Rewrite, Source}

  @expressions_module Netsplit.Drill.Expressions
  @rebuilt_module Netsplit.Drill.OwnVersion
  @closures_key {__MODULE__, :closures}
  @expression_keys [:setup, :observe, :write, :put, :get, :steps]
  @observe_timeout 10_000

  @doc """
  Compiles the drill. Returns its invariants and targets (the location of the user function that
  each expression calls). Raises if an expression cannot run.

  The result's `:compiled` holds every module that the drill defines. A node whose `program` has it
  loads them instead of compiling.
  """
  @spec compile(map) :: map
  def compile(program) do
    invariants = Enum.with_index(program[:invariants] || [], &Map.put(&1, :key, &2))

    parts =
      for(key <- @expression_keys, program[key], do: {key, program[key]}) ++
        for(invariant <- invariants, do: {invariant.key, invariant.expression}) ++
        for call <- program[:traffic] || [], do: {{:call, call.index}, call.expression}

    names = for %{kind: "unique-name", key: key} <- invariants, do: key

    modules =
      cond do
        parts == [] -> []
        program[:compiled] -> load_compiled(program.compiled)
        true -> compile_expressions(@expressions_module, program[:prelude], parts, names)
      end

    beam = modules[@expressions_module]
    {expanded, helpers} = if beam, do: expanded_code(beam), else: {[], []}
    calls = Map.new(expanded, fn {key, code} -> {key, remote_calls(code)} end)
    if program[:steps], do: check_script(expanded[:steps], helpers, program.steps)
    for {key, source} <- parts, call <- calls[key] || [], do: check_defined(call, source)
    targets = Map.new(calls, fn {key, calls} -> {key, first_user_function(calls)} end)

    # A module of the file counts as one helper, because its callbacks run without being named.
    reachable =
      for {module, code} <- modules, Source.Modules.from_file?(module), reduce: helpers do
        found -> [{module, Keyword.values(elem(expanded_code(code), 1))} | found]
      end

    own = for {key, code} <- expanded, !targets[key], reaches_user_code?(code, reachable), do: key

    rewritten = for {module, code} <- modules, do: {module, Clock.rewrite_or_keep(code)}
    for {module, code} <- rewritten -- modules, do: load(module, code)

    :persistent_term.put(__MODULE__, %{
      code: rewritten[@expressions_module],
      invariants: invariants,
      version: program[:version],
      source: {program[:prelude], parts, names}
    })

    :persistent_term.put(@closures_key, %{})

    if beam != nil and program[:setup] == nil,
      do: :persistent_term.put(@closures_key, run_setup_for_closures())

    %{
      compiled: unless(program[:compiled], do: Base.encode64(:erlang.term_to_binary(modules))),
      targets: Map.filter(targets, fn {key, place} -> is_atom(key) and place != nil end),
      own: Enum.filter(own, &is_atom/1),
      calls:
        for(
          {{:call, index} = key, place} <- targets,
          do: Places.put_location(%{index: index, own: key in own}, :target, place)
        ),
      invariants: Enum.map(invariants, &describe_invariant(&1, targets[&1.key], &1.key in own))
    }
  end

  defp compile_expressions(name, prelude, parts, names) do
    for {_, source} <- parts, source[:quoted] == nil, error = Source.syntax_error(source) do
      raise "`#{source.text}` is not valid Elixir: #{error}"
    end

    path = Enum.find_value(parts, fn {_, source} -> source[:place][:path] end)
    file = Path.expand(path || "nofile", Netsplit.Node.project().root)
    quoted = Map.new(parts, fn {key, source} -> {key, Source.quoted(source, file)} end)
    {setup, quoted} = Map.pop(quoted, :setup)
    {names, quoted} = Map.split(quoted, names)
    closures = for {key, code} <- quoted, do: {key, quote_closure(key, code)}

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
        modules

      %{error: error, line: line} ->
        error = if quoted[:steps], do: Script.Syntax.explain_compile_error(error), else: error
        raise "#{location_prefix(path, line)}the drill does not compile: #{error}"
    end
  end

  defp quote_closure(key, code) do
    variables = for name <- variables_of(key), do: {name, [generated: true], nil}
    quote(do: fn unquote_splicing(variables) -> unquote(code) end)
  end

  defp variables_of(:write), do: [:i]
  defp variables_of(:put), do: [:key, :i]
  defp variables_of(:get), do: [:key]
  defp variables_of({:call, _index}), do: [:key, :i, :started]
  defp variables_of(_key), do: []

  defp location_prefix(nil, _line), do: ""
  defp location_prefix(path, line) when line in [nil, 0], do: "#{path}: "
  defp location_prefix(path, line), do: "#{path}:#{line}: "

  # Returns the macro-expanded AST of each drill expression, and of the file's helper functions.
  defp expanded_code(beam) do
    definitions = Rewrite.definitions(beam)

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

  # Returns the MFA of each remote call, outermost first.
  defp remote_calls(code),
    do: for({{:call, m, f, arity}, _} <- Outline.facts(code, 0), do: {m, f, arity})

  defp reaches_user_code?(code, helpers) do
    {called, others} = split_called_helpers(code, helpers)

    Enum.any?(Outline.facts(code, 0), fn {fact, _line} -> refers_to_user_code?(fact) end) or
      (called != [] and reaches_user_code?(Keyword.values(called), others))
  end

  defp refers_to_user_code?({:call, module, _name, _arity}), do: Places.user_module?(module)

  # An atom counts if it is a user's module, or a process name in one of the user's supervisors.
  defp refers_to_user_code?({:atom, atom}),
    do:
      Places.user_module?(atom) or (Places.in_supervisor?(atom) and not Code.ensure_loaded?(atom))

  # Rejects calls to undefined functions up front, at their own line, instead of letting them fail
  # inside `on`. Follows helper functions.
  defp check_script(code, helpers, source) do
    for {{:call, module, name, arity}, line} <- Outline.facts(code, source.place.line),
        do: check_defined({module, name, arity}, put_in(source.place.line, line))

    {called, others} = split_called_helpers(code, helpers)
    if called != [], do: check_script(Keyword.values(called), others, source)
  end

  defp split_called_helpers(code, helpers) do
    names = for {name, _, _} <- Macro.prewalker(code), is_atom(name), do: name
    atoms = Enum.filter(Macro.prewalker(code), &is_atom/1)
    Keyword.split(helpers, names ++ Enum.filter(atoms, &Source.Modules.from_file?/1))
  end

  # `and` and `or` may expand to operators of `:erlang`, which are not functions.
  defp check_defined({module, name, arity}, source) do
    unless module == :erlang or
             (Code.ensure_loaded?(module) and function_exported?(module, name, arity)) do
      raise "#{location_prefix(source[:place][:path], source[:place][:line])}`#{Text.one_line(source.text)}` calls " <>
              "#{Exception.format_mfa(module, name, arity)}, which is undefined or private."
    end
  end

  defp first_user_function(calls),
    do: Enum.find_value(calls, fn {m, f, arity} -> Places.function_location(m, f, arity) end)

  defp describe_invariant(
         %{kind: kind, key: key, expression: expression} = invariant,
         target,
         own?
       ) do
    name =
      if kind == "unique-name",
        do: name_text(apply(@expressions_module, :__names__, [])[key]),
        else: invariant.name

    described = if own?, do: %{kind: kind, name: name, own: true}, else: %{kind: kind, name: name}
    described |> Places.put_location(expression[:place]) |> Places.put_location(:target, target)
  end

  defp name_text({:global, name}), do: Text.name(name)
  defp name_text({:via, _registry, name}), do: Text.name(name)
  defp name_text(name), do: Text.name(name)

  defp run_setup_for_closures, do: apply(@expressions_module, :__drill__, [])

  @spec load_compiled(String.t()) :: [{module, binary}]
  defp load_compiled(encoded) do
    modules = :erlang.binary_to_term(Base.decode64!(encoded))
    for {module, code} <- modules, do: load(module, code)
    modules
  end

  defp load(module, code) do
    :code.purge(module)
    {:module, _} = :code.load_binary(module, ~c"drill", code)
  end

  @doc """
  Runs the setup, and returns the encoded closures for `bind/1`. The setup process stays alive, to
  keep its tables and linked processes.
  """
  @spec setup() :: String.t()
  def setup do
    live_on = fn ->
      # Trap exits, so that one linked process's exit does not kill the others.
      Process.flag(:trap_exit, true)
      Process.sleep(:infinity)
    end

    case Evaluation.await(Evaluation.start(&run_setup_for_closures/0, live_on), :infinity) do
      {:ok, closures} ->
        :persistent_term.put(@closures_key, closures)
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
    if :beam_lib.md5(code) !=
         {:ok, {@expressions_module, apply(@expressions_module, :module_info, [:md5])}},
       do: load(@expressions_module, code)

    :persistent_term.put(@closures_key, closures)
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
    given = quote(do: unquote(pattern) = :persistent_term.get(unquote(@closures_key)).variables)

    compile_expressions(
      @rebuilt_module,
      prelude,
      [{:setup, Source.source({:__block__, [], directives ++ [given]}, 1)} | others],
      names
    )

    :persistent_term.put(@closures_key, apply(@rebuilt_module, :__drill__, []))
  end

  @doc """
  Returns a query for each invariant that must hold even during a fault, to run in each look.
  """
  @spec invariant_queries() :: [{String.t(), function}]
  def invariant_queries do
    for %{kind: kind, name: name, key: key} <- :persistent_term.get(__MODULE__).invariants,
        kind != "eventually",
        holds? = get_closure(key),
        do: {"the invariant #{inspect(name)}", fn -> invariant_facts(kind, name, holds?.()) end}
  end

  defp invariant_facts("always", name, value),
    do: if(Result.unconfirmed?(value), do: [{:broken, name}], else: [])

  defp invariant_facts("at-most-one", name, value) when value == true or is_pid(value),
    do: [{:name, :role, name, Text.node_label(node())}]

  defp invariant_facts(_kind, _name, value) when value in [nil, false], do: []

  # Reject other values: `{:error, :no_quorum}` and `:follower` are truthy, and would make every
  # node a leader.
  defp invariant_facts(_kind, name, value) do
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
          holds? = get_closure(key),
          do: {name, holds?}

    observed = if get_closure(:observe), do: %{observed: observe(known)}, else: %{}

    if goals == [],
      do: observed,
      else: Map.put(observed, :unmet, Enum.flat_map(goals, &unmet_goal/1))
  end

  defp unmet_goal({name, holds?}) do
    case evaluate(holds?) do
      {:ok, value} ->
        if Result.unconfirmed?(value),
          do: [%{name: name, answer: short_text(value), class: Result.classify(value)}],
          else: []

      {kind, why} ->
        [%{name: name, answer: why, class: %{kind: kind}}]
    end
  end

  defp observe(known) do
    case evaluate(fetch_closure!(:observe)) do
      {:ok, value} ->
        if get_closure(:write), do: stored_counters(value), else: summarize_observed(value, known)

      {_kind, why} ->
        %{error: why}
    end
  end

  defp evaluate(function) do
    case Evaluation.run(function, @observe_timeout) do
      {:ok, value} -> {:ok, value}
      {:error, why} -> {:raised, why}
      :timeout -> {:unanswered, "it did not return within #{div(@observe_timeout, 1_000)} s"}
    end
  end

  defp summarize_observed(value, known) do
    text = Text.value(value)
    summary = %{text: Text.shorten(text), digest: Text.digest(text)}

    if summary.digest in known,
      do: summary,
      else: Map.put(summary, :elements, Elements.to_lines(value))
  end

  defp short_text(value), do: Text.shorten(Text.value(value))

  defp stored_counters(value) do
    items = collection_items(value)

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

  defp collection_items({:ok, value}), do: collection_items(value)
  defp collection_items(%MapSet{} = set), do: MapSet.to_list(set)
  defp collection_items(map) when is_map(map) and not is_struct(map), do: Map.keys(map)
  defp collection_items(list) when length(list) >= 0, do: list
  defp collection_items(_other), do: nil

  @spec write(integer, timeout) :: map
  def write(i, timeout) do
    write = fetch_closure!(:write)

    case Evaluation.run(fn -> try_write(write, i) end, timeout) do
      {:ok, outcome} -> outcome
      {:error, why} -> unacknowledged(why, %{kind: :raised})
      :timeout -> unacknowledged("no answer within #{timeout} ms", %{kind: :unanswered})
    end
  end

  defp try_write(write, i) do
    value = write.(i)

    if Result.unconfirmed?(value),
      do: unacknowledged(Text.value(value), Result.classify(value)),
      else: %{acknowledged: true}
  catch
    kind, reason ->
      why = Text.failure(kind, reason, __STACKTRACE__)

      Places.put_location(
        unacknowledged(why, %{kind: :raised}),
        Places.user_frame_location(__STACKTRACE__)
      )
  end

  defp unacknowledged(answer, class),
    do: %{acknowledged: false, answer: Text.shorten(answer), class: class}

  defp get_closure(key), do: :persistent_term.get(@closures_key)[key]

  @spec fetch_closure!(term) :: function
  def fetch_closure!(key),
    do: get_closure(key) || raise("this node has no #{inspect(key)} yet: the setup has not run.")
end
