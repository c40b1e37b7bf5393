defmodule Netsplit.Record.Fakes.Repeats do
  @moduledoc """
  Tests how a fake handles a repeated call, after the last test. Replaying the recorded result
  alone would let both calls of a race succeed where the provider rejects duplicates.
  """

  alias Netsplit.Fake
  alias Netsplit.Outside.Answer
  alias Netsplit.Record.Arguments

  @typedoc "The arguments of a call, and the state that the fake's process had before it."
  @type sample :: %{arguments: [term], state: {term} | nil}

  @timeout_ms 1_000

  @spec sample(module, [term]) :: sample
  def sample(module, arguments), do: %{arguments: arguments, state: fake_process_state(module)}

  defp fake_process_state(module) do
    with pid when is_pid(pid) <- Process.whereis(module),
         {_, _, _} <- :proc_lib.initial_call(pid),
         do: {:sys.get_state(pid, @timeout_ms)},
         else: (_ -> nil)
  catch
    :exit, _ -> nil
  end

  @doc """
  Returns `Netsplit.Fake.stub/4` options for each function that rejects or ignores a repeat.
  `:lock` means that it cannot be stubbed: it takes or releases a lock, or its error is not valid
  on another node.
  """
  @spec probe_repeats([{mfa, sample}]) :: %{mfa => keyword | :lock}
  def probe_repeats(samples) do
    for {{module, _, _} = key, sample} <- samples,
        others = for({{^module, _, _} = other, one} <- samples, other != key, do: {other, one}),
        found <- run_isolated(fn -> call_twice(key, sample, others) end),
        reduce: %{} do
      all -> Map.merge(all, Map.new([found]), fn _, x, y -> if x == :lock, do: x, else: y end)
    end
  end

  defp call_twice({module, name, _} = key, %{arguments: arguments, state: before}, others) do
    with {state} <- before do
      unless Process.whereis(module), do: Fake.start(module)
      :sys.replace_state(module, fn _ -> state end, @timeout_ms)
    end

    call = fn -> {apply(module, name, arguments), fake_process_state(module)} end
    [{first, once}, {second, again}] = [call.(), call.()]

    cond do
      Answer.refusal?(first) ->
        []

      Answer.refusal?(second) ->
        case Enum.find(others, &releases?(&1, arguments, call)) do
          {release, _} -> [{key, :lock}, {release, :lock}]
          nil -> [{key, if(Arguments.portable?(second), do: [repeated: second], else: :lock)}]
        end

      before != nil and once != before and again == once ->
        [{key, [counts: :once]}]

      true ->
        []
    end
  end

  defp releases?({{module, name, _}, %{arguments: own}}, arguments, call) do
    apply(module, name, Enum.take(arguments, min(length(own), 1)) ++ Enum.drop(own, 1))
    not Answer.refusal?(elem(call.(), 0))
  rescue
    _ -> false
  end

  defp run_isolated(experiment) do
    {pid, monitor} =
      spawn_monitor(fn ->
        try do
          experiment.()
        catch
          _, _ -> exit({:shutdown, []})
        else
          found -> exit({:shutdown, found})
        end
      end)

    receive do
      {:DOWN, ^monitor, _, _, {:shutdown, found}} when is_list(found) -> found
      {:DOWN, ^monitor, _, _, _} -> []
    after
      @timeout_ms ->
        Process.exit(pid, :kill)
        Process.demonitor(monitor, [:flush])
        []
    end
  end
end
