defmodule Netsplit.Explore.World do
  @moduledoc """
  The state of a rehearsal (the trial run of the candidate calls): the calls kept so far, and the
  two keys they were applied to.
  """

  alias Netsplit.Explore.{Candidates, Fenced, Trial}

  @typedoc """
  A candidate with arguments, plus the results of `Netsplit.Explore.Attempt`: `role`, `outcome`,
  `seen?` (an effect was observed) and `offers?` (other calls may use its result).
  """
  @type call :: map
  @type t :: map

  @time_limit_seconds 45

  @doc """
  Creates the initial state. In a deploy, `preferred` are the calls chosen for the other version.
  """
  @spec new([map], boolean) :: t
  def new(preferred, deploy?) do
    %{
      plan: [],
      preferred: Enum.group_by(preferred, & &1.name, &Map.take(&1, [:arguments, :key, :from])),
      keys: [1, 2],
      started: %{},
      dropped: %{},
      harmful: [],
      deploy?: deploy?,
      last?: false,
      cleared: [],
      began: System.monotonic_time(:second)
    }
  end

  @doc "How many processes the calls may start."
  @spec max_processes() :: pos_integer
  def max_processes, do: 240

  @doc "Whether the elapsed time exceeds the rehearsal's time limit multiplied by `times`."
  @spec out_of_time?(t, pos_integer) :: boolean
  def out_of_time?(world, times \\ 1),
    do: System.monotonic_time(:second) > world.began + times * @time_limit_seconds

  @spec out_of_time_reason() :: String.t()
  def out_of_time_reason, do: "the rehearsal's #{@time_limit_seconds} s were over"

  @doc "Runs the call for one key, with `started` bound to the result it depends on."
  @spec run_call(call, t, integer, integer, node) :: Trial.t()
  def run_call(%{text: text, from: from, candidate: candidate}, world, key, i, node) do
    binding = [key: key, i: i, started: world.started[from][key]]
    trial = Fenced.run_trial(candidate, fn -> Trial.run(text, binding, node) end)

    # Ignore fields that unrelated earlier calls changed: their timers may still be changing them.
    echoes =
      for call <- world.plan,
          not Candidates.related?(candidate, call.candidate),
          what <- call.changes,
          do: what

    %{trial | changed: Enum.reject(trial.changed, &(&1 in echoes))}
  end

  @doc "Stores the call's result for each key, if other calls may use it."
  @spec store_results(t, call, [term]) :: t
  def store_results(world, %{offers?: true, name: name}, values),
    do: put_in(world.started[name], Map.new(Enum.zip(world.keys, values)))

  def store_results(world, _call, _values), do: world

  @doc """
  Has the CLI restart the application on both nodes, then reapplies the plan. Needed because a
  crash loses state, and repeated crashes stop the application.
  """
  @spec restart_and_reapply(t) :: t
  def restart_and_reapply(world) do
    Fenced.restart(fn -> Netsplit.Control.pause(:rehearsal_damaged, nil) end)
    reapply_plan(world)
  end

  @doc "Applies the plan to two new keys."
  @spec reapply_plan(t) :: t
  def reapply_plan(world) do
    world = %{world | keys: Enum.map(world.keys, &(&1 + 2)), started: %{}}

    world.plan
    |> Enum.filter(&(&1.role in [:start, :change]))
    |> replay(world, 1, node())
    |> elem(0)
  end

  @doc """
  Runs the calls for both keys. Returns the new state, and `{call, reason}` for the first call
  whose outcome is in `failures`, or nil.
  """
  @spec replay([call], t, integer, node, [atom]) :: {t, {call, String.t()} | nil}
  def replay(calls, world, i, node, failures \\ [:crashed]) do
    Enum.reduce(calls, {world, nil}, fn call, {world, crash} ->
      trials = Enum.map(world.keys, &run_call(call, world, &1, i, node))
      found = List.first(for %{outcome: {kind, why}} <- trials, kind in failures, do: {call, why})
      {store_results(world, call, Enum.map(trials, & &1.value)), crash || found}
    end)
  end

  @doc "Removes a call from the plan, along with the calls that use its result."
  @spec drop(t, call, String.t()) :: t
  def drop(world, %{name: name} = call, why) do
    world = %{world | plan: world.plan -- [call], dropped: Map.put(world.dropped, name, why)}

    for %{from: ^name} = dependent <- world.plan,
        reduce: world,
        do: (world -> drop(world, dependent, "it needs the result of #{name}"))
  end
end
