defmodule Netsplit.Explore.Fenced do
  @moduledoc """
  Detects outside access that the fence blocks on any node while explored calls are tried.
  """

  alias Netsplit.Explore.{Candidates, Trial}
  alias Netsplit.Fence.Strict

  # Long enough for a one-second timer to fire.
  @late_effect_wait_ms 1_100
  # How long the fence stays open after a permitted call, for its asynchronous effects.
  @keep_open_ms 300

  @doc """
  Runs a trial, and fails it if the fence blocks something. The fence is open for functions named
  by `--explore-with`.
  """
  @spec run_trial(Candidates.t(), (() -> Trial.t())) :: Trial.t()
  def run_trial(%{does: does, name: name}, run) do
    # Before opening the fence, wait for the delayed effects of earlier calls.
    earlier =
      if :added in does and tracked_functions(:recent) -- tracked_functions(:quiet) != [],
        do: await_late_effects()

    passes? = :added in does and earlier == nil
    unless :added in does, do: track_functions(:recent, [name])
    set_mode(if passes?, do: :passing, else: :fenced)
    trial = run.()

    if why = List.first(List.wrap(earlier) ++ List.wrap(take_blocked_reason())),
      do: %{trial | outcome: {:fenced, why}},
      else: trial
  end

  @doc """
  Waits for delayed effects of earlier calls. Describes the access that was blocked, if any.
  """
  @spec await_late_effects() :: String.t() | nil
  def await_late_effects do
    Process.sleep(@late_effect_wait_ms)
    why = take_blocked_reason()
    if why == nil, do: track_functions(:quiet, tracked_functions(:recent))
    why
  end

  @doc "Records the outside access of the idle application, so that no call is blamed for it."
  @spec learn_idle_access() :: nil
  def learn_idle_access do
    set_mode(:idle)
    await_late_effects()
    set_mode(:fenced)
    nil
  end

  @doc """
  Restarts the application with `run`. No call is blamed for outside access during the restart.
  """
  @spec restart((() -> term)) :: term
  def restart(run) do
    set_mode(:fenced)
    run.()
    Process.delete({__MODULE__, :recent})
    take_blocked_reason()
  end

  defp set_mode(mode) do
    if Process.put(__MODULE__, mode) == :passing and mode != :passing,
      do: Process.sleep(@keep_open_ms)

    call_all_fences(:rehearse, [mode])
  end

  # Returns function names: `:recent` were called since the last restart, and `:quiet` had no
  # delayed effect.
  defp tracked_functions(kind), do: Process.get({__MODULE__, kind}, [])

  defp track_functions(kind, more),
    do: Process.put({__MODULE__, kind}, Enum.uniq(tracked_functions(kind) ++ more))

  defp take_blocked_reason do
    List.first(
      for {:ok, target} when target != nil <- call_all_fences(:take_met, []),
          do: "it meets the fence: it tries to #{target}"
    )
  end

  defp call_all_fences(function, arguments),
    do: :erpc.multicall([node() | Node.list()], Strict, function, arguments, 5_000)
end
