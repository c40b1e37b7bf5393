defmodule Netsplit.Steps.Repeats do
  @moduledoc """
  Repeats a test's reads on both nodes. `lab/oracles/steps/same-answers.ts` compares the results.
  """

  alias Netsplit.Drill.Text
  alias Netsplit.Steps.{Journal, Remote, State}

  @max_answer_length 100_000

  @doc """
  After a write, repeats all earlier reads. After a read, repeats it at once to warm node b's
  caches.
  """
  @spec after_step(
          integer,
          {module, atom, list},
          %{reads: [integer], writes: [integer]},
          function
        ) :: term
  def after_step(index, call, %{reads: reads, writes: writes}, settle) do
    if index in reads, do: State.put({:test, {:read, index}}, {index, call})
    State.put({:test, :repeating}, index)

    for {read, call} <- State.all({:test, {:read, if(index in writes, do: :_, else: index)}}) do
      settle.()

      [{failed?, here}, {_, there}, {_, again}] =
        Journal.without_recording(fn ->
          for node <- State.nodes() ++ [node()], do: result_on(node, call)
        end)

      answers = if here == there, do: ["", "", ""], else: [here, there, again]
      stale? = State.get({:test, {:answer, read}}) == there
      State.put({:test, {:answer, read}}, there)
      repeat = %{read: read, after: index, answers: answers, isStale: stale?, hasFailed: failed?}
      State.put({:test, {:repeat, {index, read}}}, repeat)
    end
  end

  # Returns whether the call failed, and its result as text.
  defp result_on(node, {module, function, arguments}) do
    case Remote.run_on_node(node, fn ->
           apply(module, function, Netsplit.Regexes.localize(arguments))
         end) do
      %{__struct__: Plug.Conn} = conn ->
        body = IO.iodata_to_binary(conn.resp_body || "")
        targets = for {"location", target} <- conn.resp_headers, do: target
        body = if String.valid?(body), do: body, else: Text.digest(body)

        {conn.status in 500..599,
         Text.shorten("#{conn.status} #{targets} #{body}", @max_answer_length)}

      value ->
        {false, Text.shorten(Text.value(value), @max_answer_length)}
    end
  catch
    kind, reason -> {true, Text.failure(kind, reason, __STACKTRACE__)}
  end
end
