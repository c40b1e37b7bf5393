defmodule Netsplit.Record.Outside do
  @moduledoc """
  Records a call's mails, its use of mocks and stubs, and the jobs that Oban runs inline.
  """

  alias Netsplit.Outside
  alias Netsplit.Outside.{Answer, Provider}
  alias Netsplit.Record.{Answers, Calls, Log}

  @memory_stores [:ets, :persistent_term, :atomics, :counters, Agent, Cachex, ConCache]

  @doc "Wraps the libraries, and returns those that failed. `own` are the application's modules."
  @spec start([Netsplit.Record.Modules.t()]) :: [String.t()]
  def start(own) do
    Answers.init()

    using = fn targets ->
      for m <- own, Enum.any?(m.imports, &(elem(&1, 0) in targets)), do: m.module
    end

    :persistent_term.put(__MODULE__, using.(@memory_stores ++ using.(@memory_stores)))

    libraries = [
      {Mox, [__dispatch__: 4, define_mock_module: 3], :mox},
      {Req.Test, [call: 2], :request},
      {Oban.Engines.Inline, [execute_job: 2], :job}
    ]

    Enum.map(Outside.wrap(__MODULE__, libraries), &inspect/1)
  end

  @doc """
  Whether a call that changed no row is still worth racing. A second call sees the same rows, so
  only an in-memory guard or a provider lookup could stop it from repeating an external effect.
  """
  @spec has_guarded_effect?(module, [map]) :: boolean
  def has_guarded_effect?(module, timeline) do
    in_memory? = module in :persistent_term.get(__MODULE__)
    Enum.any?(timeline, &(&1[:sought] || (in_memory? and is_map_key(&1, :table))))
  end

  @doc false
  @spec mail(atom, list, function) :: term
  def mail(_name, arguments, original) do
    Outside.track_nesting(fn outermost? ->
      if outermost?, do: Calls.record_effect(%{kind: :mail, table: Outside.mail_table()})
      apply(original, arguments)
    end)
  end

  @doc false
  @spec mox(atom, list, function) :: term
  def mox(:__dispatch__, arguments, original),
    do:
      record_call(
        Outside.describe_mock_call(arguments),
        fn -> apply(original, arguments) end,
        & &1
      )

  # Save the mock's code for the nodes here, because compiler tracers do not see mocks.
  def mox(:define_mock_module, arguments, original) do
    with {:module, mock, code, _} = created <- apply(original, arguments) do
      Log.write(["code", "#{mock}.beam"], code)
      created
    end
  end

  @doc false
  @spec request(atom, list, function) :: term
  def request(_name, arguments, original),
    do:
      record_call(
        Outside.describe_request(arguments),
        fn -> apply(original, arguments) end,
        &Outside.response/1
      )

  @doc "Runs the external call `ask` and records its result. `plain` converts that to plain data."
  @spec record_call(Outside.crossing(), (() -> answer), (answer -> term)) :: answer
        when answer: term
  def record_call(%{meaning: meaning} = crossing, ask, plain) do
    Outside.track_nesting(fn outermost? ->
      sought? = Provider.creates_looked_up?(meaning, Process.get(__MODULE__, []))

      writes = Calls.write_count()

      try do
        ask.()
      catch
        kind, reason ->
          unless Outside.unstubbed?(reason), do: Answers.record_result(crossing, {kind, reason})
          :erlang.raise(kind, reason, __STACKTRACE__)
      else
        answer ->
          if outermost? and meaning.kind != :reads and not Answer.refusal?(plain.(answer)),
            do:
              Calls.record_effect(%{
                kind: :provider,
                table: Outside.effect_table(crossing),
                sought: sought?
              })

          if meaning.kind == :reads and Answer.empty?(plain.(answer)),
            do: Process.put(__MODULE__, meaning.nouns)

          # A stub that changes rows cannot be replayed from its result alone.
          if Calls.write_count() == writes,
            do: Answers.record_result(crossing, {:returned, plain.(answer)})

          answer
      end
    end)
  end

  @doc false
  @spec job(atom, list, function) :: term
  def job(_name, [conf, _changeset] = arguments, original),
    do: Calls.inline_job(conf.repo, fn -> apply(original, arguments) end)
end
