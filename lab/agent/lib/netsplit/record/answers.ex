defmodule Netsplit.Record.Answers do
  @moduledoc """
  Records the results of mocks, stubs and fakes during a call, including in its tasks and servers.

  A task may use a mock after the call has been logged, so the results are appended to separate
  files in `data/`: `ID.answers` has the terms, and `ID.stubs` their source, as JSON lines.
  """

  alias Netsplit.Outside
  alias Netsplit.Record.{Arguments, Log, Requests}

  # Limits the results per call and mock function: a mocked clock may be called thousands of
  # times.
  @max_per_call 50

  @spec init() :: :ok
  def init do
    {:ok, _} = Agent.start(fn -> :ets.new(__MODULE__, [:named_table, :public]) end)
    :ok
  end

  @doc """
  Makes `id` this process's current call, and returns the previous id. Results are also recorded
  for the enclosing request.
  """
  @spec set_current_call(pos_integer | nil) :: pos_integer | nil
  def set_current_call(id) do
    [{_, [outer | _], logged}] =
      with [] <- :ets.lookup(__MODULE__, self()), do: [{self(), [nil], []}]

    :ets.insert(__MODULE__, {self(), [id, Requests.get(:id)], logged})
    outer
  end

  @doc """
  Marks the call as logged, so that its tasks keep recording results for it. Returns their effects
  so far.
  """
  @spec mark_logged(pos_integer) :: [map]
  def mark_logged(id) do
    :ets.update_element(__MODULE__, self(), {3, [id, Requests.get(:id)]})
    for {_, moments} <- :ets.lookup(__MODULE__, {:effects, id}), moment <- moments, do: moment
  end

  @doc "Records an external effect of a task or server under the calls that it belongs to."
  @spec record_effect(map) :: :ok
  def record_effect(moment) do
    for id <- current_call_ids() do
      earlier = for {_, moments} <- :ets.lookup(__MODULE__, {:effects, id}), m <- moments, do: m
      :ets.insert(__MODULE__, {{:effects, id}, Enum.take([moment | earlier], @max_per_call)})
    end

    :ok
  end

  @doc "Whether this process runs a recorded call, or is a task or server attributed to one."
  @spec in_call?() :: boolean
  def in_call?, do: current_call_ids() != []

  defp current_call_ids do
    case :ets.lookup(__MODULE__, self()) do
      [{_, open, _}] ->
        Enum.filter(open, & &1)

      [] ->
        for {pid, open, logged} <- owner_entries(),
            Process.alive?(pid),
            id <- open ++ logged,
            id,
            uniq: true,
            do: id
    end
  end

  # Returns the ETS entry of the nearest of this process's `$callers`. A server has none, so all
  # entries match: it can only use a mock if it was allowed to, or if its test runs alone.
  defp owner_entries do
    callers = Enum.flat_map(Process.get(:"$callers", []), &:ets.lookup(__MODULE__, &1))

    if callers == [] and Process.get(:"$initial_call") != nil,
      do: :ets.match_object(__MODULE__, {:_, :_, :_}),
      else: Enum.take(callers, 1)
  end

  @spec record_result(Outside.crossing(), Outside.outcome()) :: :ok
  def record_result(%{key: key, arguments: arguments}, outcome) do
    for id <- current_call_ids(),
        :ets.update_counter(__MODULE__, {id, key}, 1, {{id, key}, 0}) <= @max_per_call,
        Arguments.portable?([key, outcome]) do
      term = :erlang.term_to_binary({key, :erlang.phash2(arguments), outcome})

      stub =
        Map.merge(describe_stub(key, outcome), %{
          arguments: Enum.map(arguments, &pattern_source/1)
        })

      Log.write(["data", "#{id}.answers"], [<<byte_size(term)::32>>, term], [:append])
      Log.write(["data", "#{id}.stubs"], [Netsplit.JSON.encode(stub), ?\n], [:append])
    end

    :ok
  end

  defp pattern_source(term) when is_atom(term) or is_number(term), do: inspect(term)
  defp pattern_source(text) when is_binary(text) and byte_size(text) < 200, do: inspect(text)
  defp pattern_source(_term), do: nil

  defp describe_stub({:request, name, method, route}, outcome) do
    path = Enum.map_join(route, ", ", &if(&1, do: inspect(&1), else: "_"))
    request = "method: #{inspect(method)}, path_info: [#{path}]"

    %{
      owner: term_source(name),
      request: request,
      answer: outcome_source(outcome, &response_source/1)
    }
  end

  defp describe_stub({mock, name, _arity}, outcome) do
    answer = outcome_source(outcome, &term_source/1)
    stub = %{owner: inspect(mock), function: inspect(name), answer: answer}

    if function_exported?(mock, :__mock_for__, 0),
      do: Map.put(stub, :definition, defmock_source(mock)),
      else: Map.put(stub, :isFake, true)
  end

  # Returns the `Mox.defmock` source for a mock without a BEAM file, such as one from the test
  # helper.
  defp defmock_source(mock) do
    behaviours = mock.__mock_for__()
    callbacks = Enum.flat_map(behaviours, & &1.behaviour_info(:optional_callbacks))
    skipped = Enum.reject(callbacks, fn {f, n} -> function_exported?(mock, f, n) end)
    options = if skipped == [], do: "", else: ", skip_optional_callbacks: #{inspect(skipped)}"
    behaviour = with [only] <- behaviours, do: only

    unless match?([_ | _], :code.which(mock)),
      do: "Mox.defmock(#{inspect(mock)}, for: #{inspect(behaviour)}#{options})"
  end

  defp outcome_source({:returned, value}, write), do: write.(value)

  defp outcome_source({:error, %{__exception__: true} = error}, _),
    do: call_source("raise", [error])

  defp outcome_source({:error, reason}, _write), do: call_source(":erlang.error", [reason])
  defp outcome_source({kind, reason}, _write), do: call_source("#{kind}", [reason])

  defp response_source({:error, reason}), do: "Req.Test.transport_error(conn, #{inspect(reason)})"

  defp response_source({:ok, %{status: status, headers: headers, json?: json?, body: body}}) do
    steps =
      for({name, value} <- headers, do: call_source("Plug.Conn.put_resp_header", [name, value])) ++
        cond do
          not json? ->
            [call_source("Plug.Conn.send_resp", [status, body])]

          status == 200 ->
            [call_source("Req.Test.json", [body])]

          true ->
            [call_source("Plug.Conn.put_status", [status]), call_source("Req.Test.json", [body])]
        end

    case steps do
      [only] when only != nil -> String.replace(only, "(", "(conn, ", global: false)
      _ -> if nil not in steps, do: Enum.join(["conn" | steps], "\n|> ")
    end
  end

  defp call_source(name, arguments),
    do: if(text = Arguments.source(arguments), do: "#{name}(#{text})")

  defp term_source(term), do: Arguments.source([term])
end
