defmodule Netsplit.Race.Effects do
  @moduledoc """
  Turns each mail and each mutating provider call into a schedule step and a row of the outcome
  (see `lab/history/effects.ts`). Also makes Oban insert the jobs that it would run inline.
  """

  alias Netsplit.Outside
  alias Netsplit.Outside.{Answer, Provider}
  alias Netsplit.Race.{Pause, Stubs}

  @mox_functions [__dispatch__: 4, caller_pids: 0, ok_or_remote: 1, defmock: 2, validate_mock!: 1]

  @doc """
  Wraps the mailers, Mox, `Req.Test` and Oban. Returns the libraries that could not be wrapped.
  """
  @spec watch(map) :: [map]
  def watch(_) do
    libraries = [
      {Mox, @mox_functions, :mox},
      {Req.Test, [call: 2, __fetch_plug__: 1], :request},
      {Oban.Config, [get_engine: 1], :engine}
    ]

    for module <- Outside.wrap(__MODULE__, libraries),
        do: %{module: inspect(module), reason: "its version is not recognised"}
  end

  @doc "Collects this schedule's effect rows from all `nodes`, and the calls that had no stub."
  @spec collect(%{nodes: [String.t()]}) :: %{rows: [map], unanswered: [String.t()]}
  def collect(%{nodes: nodes}) do
    all = entries_on_nodes(Enum.map(nodes, &String.to_atom/1))
    once = for {:sets, row} <- all, uniq: true, do: row

    %{
      rows: created_rows(all) ++ once,
      unanswered: for({:unanswered, name} <- all, uniq: true, do: name)
    }
  end

  defp entries_on_nodes(nodes), do: Enum.flat_map(nodes, &:erpc.call(&1, __MODULE__, :noted, []))

  defp created_rows(all),
    do: for({:creates, row} <- all, do: row) -- for({:undone, row} <- all, do: row)

  @doc false
  @spec noted() :: [{atom, term}]
  def noted do
    for index <- 1..Pause.get_in_run(__MODULE__, 0)//1,
        entry = Pause.get_in_run({__MODULE__, index}),
        do: entry
  end

  defp record_entry(kind, what),
    do: Pause.put_in_run({__MODULE__, Pause.count(__MODULE__, 1)}, {kind, what})

  @doc "Whether the other side of the race has not made this request yet. If so, records it."
  @spec first_to_request?(Pause.side(), term) :: boolean
  def first_to_request?(side, request) do
    hash = :erlang.phash2(request)

    first? =
      not Enum.any?(
        entries_on_nodes([node() | Node.list()]),
        &match?({:asked, {^hash, by}} when by != side, &1)
      )

    if first?, do: record_entry(:asked, {hash, side})
    first?
  end

  @doc """
  Records that the named mock or fake had no result. The scenario stops after this schedule.
  """
  @spec record_missing_stub(String.t()) :: true
  def record_missing_stub(name), do: record_entry(:unanswered, name)

  @doc """
  Returns which racing call this process belongs to. Returns nil if neither, or if this run does
  not compare external effects.
  """
  @spec tracked_side() :: :a | :b | nil
  def tracked_side do
    side = Pause.side()
    if side in [:a, :b] and Pause.get_in_run(:has_effects), do: side
  end

  defp pause_before_effect(store, label, table),
    do: Pause.pause(fn -> %{store: store, effect: :write, label: label, target: table} end)

  @doc false
  @spec engine(atom, list, function) :: module
  def engine(_name, [conf], original),
    do: if(tracked_side(), do: conf.engine, else: original.(conf))

  @doc false
  @spec mail(atom, list, function) :: term
  def mail(_name, arguments, original) do
    arguments = if Stubs.recorded?(), do: with_test_adapter(arguments), else: arguments
    table = Outside.mail_table()

    Outside.track_nesting(fn outermost? ->
      counts? = outermost? and tracked_side() != nil
      if counts?, do: pause_before_effect(:mail, "send mail", table)
      answer = apply(original, arguments)

      if counts? and not Answer.refusal?(answer),
        do:
          Enum.each(
            Outside.mail_rows(arguments),
            &record_entry(:creates, %{table: table, row: &1})
          )

      answer
    end)
  end

  # Swaps a real mail adapter for the test adapter. The test already sent the mail once, or sent
  # it to a server that only existed during the test.
  defp with_test_adapter([mail, config]) do
    if remote_adapter?(config[:adapter]),
      do: [mail, Keyword.put(config, :adapter, Swoosh.Adapters.Test)],
      else: [mail, config]
  end

  defp with_test_adapter([adapter | rest]),
    do: [if(remote_adapter?(adapter), do: Bamboo.TestAdapter, else: adapter) | rest]

  defp remote_adapter?(adapter) do
    case :application.get_application(adapter) do
      {:ok, app} ->
        app not in Netsplit.Node.project().applications and not (inspect(adapter) =~ ".Local")

      :undefined ->
        false
    end
  end

  @doc false
  @spec mox(atom, list, function) :: term
  def mox(:__dispatch__, arguments, original) do
    if side = tracked_side(),
      do:
        call_provider(
          side,
          Outside.describe_mock_call(arguments),
          fn -> apply(original, arguments) end,
          {& &1, & &1}
        ),
      else: apply(original, arguments)
  end

  def mox(name, arguments, original), do: Stubs.mox(name, arguments, original)

  @doc false
  @spec request(atom, list, function) :: term
  def request(:__fetch_plug__, [name], original), do: Stubs.fetch_plug(name, original)

  def request(:call, [conn, _name] = arguments, original) do
    ask = fn -> apply(original, arguments) end

    if side = tracked_side(),
      do:
        call_provider(
          side,
          Outside.describe_request(arguments),
          ask,
          {&Outside.response/1, &Outside.respond(conn, &1)}
        ),
      else: ask.()
  end

  # `plain` converts a result to plain data, and `restore` converts it back.
  defp call_provider(side, %{meaning: meaning} = crossing, ask, {plain, restore}) do
    track_call(side, crossing, plain, fn ->
      case Stubs.next_recorded_result(side, crossing) do
        nil -> call_stub(meaning.name, ask)
        outcome -> restore.(replay(outcome, side, meaning))
      end
    end)
  end

  @doc """
  Runs the provider call `ask`. If it mutates, makes it a schedule step and records its effect.
  """
  @spec track_call(:a | :b, Outside.crossing(), (answer -> term), (() -> answer)) :: answer
        when answer: term
  def track_call(side, %{meaning: meaning} = crossing, plain, ask) do
    Outside.track_nesting(fn outermost? ->
      counts? = outermost? and meaning.kind != :reads
      table = Outside.effect_table(crossing)
      if counts?, do: pause_before_effect(:provider, meaning.name, table)
      answer = ask.()
      row = %{table: table, row: %{arguments: meaning.arguments}}
      if outermost?, do: record_effect(side, meaning, row, plain.(answer))
      answer
    end)
  end

  # Records a call's effect. A stubbed lookup stays empty even after the object is created,
  # whereas the real provider would find it and the caller would skip its create. So remember what
  # existed at each empty lookup, and do not count a second create of it.
  defp record_effect(side, %{kind: :reads, nouns: nouns}, _row, answer) do
    if Answer.empty?(answer),
      do:
        push_run_list(
          {:sought, side},
          {nouns, created_rows(entries_on_nodes([node() | Node.list()]))}
        )
  end

  defp record_effect(side, meaning, row, answer) do
    found? = fn {nouns, existing} ->
      Provider.creates_looked_up?(meaning, nouns) and row in existing
    end

    undone? = fn {ids, _row} ->
      meaning.undoes && Enum.any?(ids, &Answer.mentions_id?(meaning.undoes, &1))
    end

    cond do
      Answer.refusal?(answer) or Enum.any?(get_run_list({:sought, side}), found?) ->
        :ok

      # This call cancels something that the same side created, so neither counts.
      made = Enum.find(get_run_list({:made, side}), undone?) ->
        record_entry(:undone, elem(made, 1))

      true ->
        if meaning.kind == :creates,
          do: push_run_list({:made, side}, {Answer.created_ids(answer, meaning.arguments), row})

        record_entry(meaning.kind, row)
    end
  end

  defp get_run_list(key), do: Pause.get_in_run({__MODULE__, key}, [])

  defp push_run_list(key, item),
    do: Pause.put_in_run({__MODULE__, key}, [item | get_run_list(key)])

  @spec replay(Outside.outcome(), :a | :b, Provider.meaning()) :: term
  def replay({:returned, value}, side, meaning), do: with_side_ids(value, side, meaning)

  def replay({kind, reason}, _side, _meaning),
    do: :erlang.raise(kind, reason, current_stacktrace())

  defp current_stacktrace, do: elem(Process.info(self(), :current_stacktrace), 1)

  # Side `b` always gets the new ids, whichever runs first, so ids are the same in every schedule.
  defp with_side_ids(value, :b, %{kind: :creates, arguments: given}),
    do: Answer.with_new_ids(value, given)

  defp with_side_ids(value, _side, _meaning), do: value

  @doc "Calls a stub from the setup, and records if it is missing or no clause matches."
  @spec call_stub(String.t(), (() -> answer)) :: answer when answer: term
  def call_stub(name, ask) do
    ask.()
  catch
    :error, reason ->
      if Outside.unstubbed?(reason) or no_clause?(reason, __STACKTRACE__),
        do: record_missing_stub(name)

      :erlang.raise(:error, reason, __STACKTRACE__)
  end

  defp no_clause?(reason, stack),
    do: reason == :function_clause and match?([{Netsplit.Race.Scenario, _, _, _} | _], stack)
end
