defmodule Netsplit.Steps.Indirect do
  @moduledoc """
  Finds the calls to stores that no import table shows.

  Calls through a variable and captures are rewritten in the application, which gives them a line.
  Other code may make the call instead, as `Task.async/3` does. So a stateful library's module also
  intercepts its own functions, if the application or the configuration names it.
  """

  alias Netsplit.{Cache, Patch, Rewrite}
  alias Netsplit.Record.Modules
  alias Netsplit.Steps.{Gate, Journal, Libraries, State, Stores}

  @doc "The functions that a module captures, and `{:erlang, :apply}` if it calls a variable."
  @spec calls(module) :: [{module, atom}]
  def calls(module) do
    cached(module, "indirect", fn beam ->
      for {_, _, meta, clauses} <- Rewrite.definitions(beam),
          !meta[:context] and !meta[:file],
          {_, _, _, body} <- clauses,
          form <- Macro.prewalker(body),
          call = indirect_call(form),
          uniq: true,
          do: call
    end)
  end

  defp indirect_call({:&, _, [{:/, _, [{{:., _, [m, f]}, _, []}, _]}]}),
    do: if(is_atom(m), do: {m, f}, else: {:erlang, :apply})

  defp indirect_call({{:., _, [:erlang, :apply]}, _, [_, _, _]}), do: {:erlang, :apply}

  defp indirect_call({{:., _, [m, _]}, meta, _}) when not is_atom(m),
    do: if(!meta[:no_parens], do: {:erlang, :apply})

  defp indirect_call(_form), do: nil

  @doc "Returns the intercepting code of the library modules that `own` modules or settings name."
  @spec entry_points([module]) :: %{module => binary}
  def entry_points(own) do
    settings = :ets.select(:ac_tab, [{{{:env, :_, :_}, :"$1"}, [], [:"$1"]}])
    terms = IO.iodata_to_binary([:erlang.term_to_binary(settings) | Enum.map(own, &constants/1)])
    encoded = Map.new(Libraries.stateful_modules(), &{<<byte_size("#{&1}")>> <> "#{&1}", &1})
    found = if encoded == %{}, do: [], else: :binary.matches(terms, Map.keys(encoded))

    for module <- Enum.uniq(Enum.map(found, &encoded[:binary.part(terms, &1)])),
        code = cached(module, "entry", &intercepting(module, &1)),
        into: %{},
        do: {module, code}
  end

  # A module's atoms and literals in the external term format.
  defp constants(module) do
    {_, beam, _} = :code.get_object_code(module)
    {:ok, {_, [atoms: atoms]}} = :beam_lib.chunks(beam, [:atoms])
    [:erlang.term_to_binary(atoms), Rewrite.literals(beam)]
  end

  defp intercepting(module, beam) do
    {:ok, {_, [exports: exports]}} = :beam_lib.chunks(beam, [:exports])

    functions =
      for {f, _} = function <- exports,
          Modules.ordinary_name?(f) and Stores.call_category(module, f) == :library,
          do: function

    # Without debug info, only the calls that the application itself makes are seen.
    if {:erlang, :load_nif, 2} not in Rewrite.imports(beam),
      do:
        State.try_or_default(fn ->
          Patch.compile(module, beam, functions, {__MODULE__, :enter})
        end)
  end

  defp cached(module, kind, compute) do
    case :code.get_object_code(module) do
      {_, beam, _} ->
        key = {:erlang.md5(beam), Enum.map([__MODULE__, Patch, Stores], & &1.module_info(:md5))}
        Cache.fetch("#{module}.#{kind}", key, fn -> compute.(beam) end)

      :error ->
        nil
    end
  end

  @doc false
  @spec enter(atom, list, function) :: term
  def enter(function, arguments, original) do
    {:module, module} = Function.info(original, :module)

    if unseen?({module, function, length(arguments)}),
      do: Gate.call(module, function, arguments),
      else: apply(original, arguments)
  end

  # A call that is seen already may go on in another process, or on the other node.
  defp unseen?(call) do
    not in_seen_call?() and not library_process?(call) and
      not State.get(:booting?, false) and Journal.serving_step?() and
      not Enum.any?(State.on_both(&in_seen_call?/0))
  end

  # A task that was started for this very call works for its caller.
  defp library_process?(call) do
    task? = Process.get(:"$callers") != nil and Process.get(:"$initial_call") == call
    not task? and Libraries.stateful_dependency(Stores.module_of(self())) != nil
  end

  defp in_seen_call?, do: Enum.any?(State.all({:seen_call, :_}), &Process.alive?/1)

  @doc "Runs a call of this category. A library does not intercept it again."
  @spec seen(atom, (() -> result)) :: result when result: term
  def seen(:library, function) do
    key = {:seen_call, make_ref()}
    State.put(key, self())

    try do
      function.()
    after
      State.take(key)
    end
  end

  def seen(_category, function), do: function.()
end
