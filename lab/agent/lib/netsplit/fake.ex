defmodule Netsplit.Fake do
  @moduledoc """
  Supplies the results of a hand-written fake on the nodes, as `Netsplit.Race.Stubs` does for a
  mock. They come from the recorded tests, or from a `stub/4` in the race's setup.
  """

  alias Netsplit.{Outside, Patch, Rewrite}
  alias Netsplit.Outside.Answer
  alias Netsplit.Race.{Effects, Pause, Stubs}

  @typedoc """
  A recorded function of a fake. `usual` is a successful result from some test. If `replayed?` is
  false, the function only computes its result, and runs normally.
  """
  @type t :: %{options: keyword, usual: {term} | nil, pure?: boolean, replayed?: boolean}

  @in_fake_key :netsplit_in_fake

  @doc """
  Replaces the function with `answer` on all nodes until the schedule ends. Its calls count as
  calls to an external provider. Creates the module if only a test file defines it.
  """
  @spec stub(module, atom, function, keyword) :: module
  def stub(module, name, answer, options \\ []) do
    unless is_atom(module) and is_atom(name) and is_function(answer) and is_list(options),
      do:
        raise(
          ArgumentError,
          "Netsplit.Fake.stub takes a module, a function's name and a function"
        )

    for option <- options,
        option not in [counts: :never, counts: :once] and not match?({:repeated, _}, option) do
      raise ArgumentError,
            "Netsplit.Fake.stub takes counts: :never, counts: :once or repeated: ANSWER, not #{inspect([option])}"
    end

    key = {module, name, elem(Function.info(answer, :arity), 1)}
    fake = %{options: options, answer: answer}
    for node <- [node() | Node.list()], do: put_stub_on_node(node, key, fake)
    module
  end

  defp put_stub_on_node(node, key, fake) when node != node(),
    do: :erpc.call(node, __MODULE__, :put_stub, [key, fake])

  defp put_stub_on_node(_node, key, fake), do: put_stub(key, fake)

  @doc false
  @spec put_stub(mfa, map) :: true
  def put_stub({module, name, arity} = key, fake) do
    install(module, [{name, arity}])
    Pause.put_in_run({__MODULE__, key}, fake)
  end

  @doc "Wraps the fakes of a recording. `file` has a `t:t/0` for each of their functions."
  @spec restore(Path.t()) :: :ok
  def restore(file) do
    with {:ok, bytes} <- File.read(file) do
      fakes = :erlang.binary_to_term(bytes)
      Pause.put(__MODULE__, fakes)
      by_module = Enum.group_by(Map.keys(fakes), &elem(&1, 0), &Tuple.delete_at(&1, 0))
      for {module, functions} <- by_module, do: install(module, functions)
    end

    :ok
  end

  defp install(module, functions) do
    {md5, wrapped} = Pause.get({__MODULE__, module}, {nil, []})
    all = Enum.sort(Enum.uniq(functions ++ wrapped))

    unless all == wrapped and module.module_info(:md5) == md5 do
      case :code.get_object_code(module) do
        {_, beam, path} -> wrap(module, functions, all, beam, path)
        :error -> define_stub_module(module, all)
      end

      Pause.put({__MODULE__, module}, {module.module_info(:md5), all})
    end
  end

  defp wrap(module, new, all, beam, path) do
    {:ok, {_, [exports: exports]}} = :beam_lib.chunks(beam, [:exports])

    with [{name, arity} | _] <- new -- exports,
         do: raise(ArgumentError, "#{Exception.format_mfa(module, name, arity)} is undefined")

    Patch.load(module, all, {__MODULE__, :call}, path)
  end

  defp define_stub_module(module, functions) do
    bodies =
      for {name, arity} <- functions do
        variables = for index <- 1..arity//1, do: {:var, 1, :"V#{index}"}
        arguments = [{:atom, 1, module}, {:atom, 1, name}, Rewrite.list(variables, 1)]
        body = Rewrite.remote_call(__MODULE__, :call_defined, arguments, 1)
        {:function, 1, name, arity, [{:clause, 1, variables, [], [body]}]}
      end

    header = [{:attribute, 1, :module, module}, {:attribute, 1, :export, functions}]
    Netsplit.Compiler.load()
    {:ok, _, code} = :compile.noenv_forms(header ++ bodies, [])
    :code.purge(module)
    {:module, _} = :code.load_binary(module, ~c"stub", code)
  end

  @doc false
  @spec call_defined(module, atom, list) :: term
  def call_defined(module, name, arguments) do
    arity = length(arguments)
    missing = fn -> raise UndefinedFunctionError, module: module, function: name, arity: arity end
    handle_fake_call({module, name, arity}, arguments, missing)
  end

  @doc false
  @spec call(atom, list, function) :: term
  def call(name, arguments, original) do
    {:module, module} = Function.info(original, :module)

    handle_fake_call({module, name, length(arguments)}, arguments, fn ->
      apply(original, arguments)
    end)
  end

  @doc "The names of the fakes that a call has used on this node, in this schedule."
  @spec used_by(atom) :: [String.t()]
  def used_by(side),
    do: Enum.sort(for {{^side, module}, _} <- Pause.all_in_run(:used_fake), do: inspect(module))

  defp handle_fake_call(key, arguments, run) do
    recorded = if Stubs.recorded?(), do: Pause.get(__MODULE__, %{})[key]
    fake = Pause.get_in_run({__MODULE__, key}, recorded)

    if fake == nil or Process.put(@in_fake_key, true) do
      run.()
    else
      try do
        dispatch_call(Effects.tracked_side(), fake, key, arguments, run)
      after
        Process.delete(@in_fake_key)
      end
    end
  end

  defp dispatch_call(nil, %{answer: answer}, _key, arguments, _run), do: apply(answer, arguments)
  defp dispatch_call(nil, _fake, _key, _arguments, run), do: run.()

  defp dispatch_call(side, %{options: options} = fake, key, arguments, run) do
    Pause.put_in_run({:used_fake, {side, elem(key, 0)}}, true)
    crossing = Outside.describe_mock_call(Tuple.to_list(key) ++ [arguments], options[:counts])

    ask = fn ->
      Effects.replay(fake_outcome(side, fake, crossing, run), side, crossing.meaning)
    end

    Effects.track_call(side, crossing, & &1, fn ->
      case Keyword.fetch(options, :repeated) do
        {:ok, refusal} ->
          if Effects.first_to_request?(side, {key, arguments}), do: ask.(), else: refusal

        :error ->
          ask.()
      end
    end)
  end

  defp fake_outcome(_side, %{answer: answer}, %{meaning: meaning} = crossing, run) do
    {module, name, arity} = crossing.key

    if answer == Function.capture(module, name, arity),
      do: run_real_fake(crossing, run),
      else:
        {:returned, Effects.call_stub(meaning.name, fn -> apply(answer, crossing.arguments) end)}
  end

  defp fake_outcome(_side, %{replayed?: false}, _crossing, run), do: {:returned, run.()}

  defp fake_outcome(side, fake, crossing, run) do
    case {Stubs.next_recorded_result(side, crossing), fake} do
      {nil, %{pure?: true}} -> {:returned, run.()}
      {nil, %{usual: {answer}}} -> {:returned, answer}
      {nil, _} -> run_real_fake(crossing, run)
      {recorded, _} -> recorded
    end
  end

  # Runs the fake itself, when no result was recorded. If its process is not running, retries with
  # a fresh one. That process has no state, so only a successful result is trusted.
  defp run_real_fake(%{key: {module, _, _}, meaning: meaning}, run) do
    {:returned, run.()}
  catch
    kind, reason ->
      with true <- match?({:noproc, _}, reason) and meaning.kind != :reads,
           {:ok, answer} <- run_with_fresh_process(module, run),
           false <- Answer.refusal?(answer) do
        {:returned, answer}
      else
        _ ->
          Effects.record_missing_stub(meaning.name)
          :erlang.raise(kind, reason, __STACKTRACE__)
      end
  end

  defp run_with_fresh_process(module, run) do
    {:ok, pid} = start(module)
    Process.unlink(pid)

    try do
      {:ok, run.()}
    after
      GenServer.stop(pid)
    end
  catch
    _, _ -> :error
  end

  @doc "Starts the process of a fake, without options."
  @spec start(module) :: term
  def start(module) do
    if function_exported?(module, :start_link, 0),
      do: module.start_link(),
      else: module.start_link([])
  end
end
