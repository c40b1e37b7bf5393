defmodule Netsplit.Explore.Fenced do
  @moduledoc "Tells a rehearsal what meets the fence on any of its nodes."

  alias Netsplit.Explore.{Candidates, Trial}
  alias Netsplit.Fence

  # For a timer of up to a second.
  @linger 1_100
  # The fence stays open for what follows a call that may pass it.
  @gap 300

  @doc "Runs a trial, which fails if it meets the fence. It is open for what `--explore-with` names."
  @spec trial(Candidates.t(), (() -> Trial.t())) :: Trial.t()
  def trial(%{does: does, name: name}, run) do
    # The late effect of another call must not find the fence open.
    earlier = if :added in does and names(:recent) -- names(:quiet) != [], do: linger()
    passes? = :added in does and earlier == nil
    unless :added in does, do: add(:recent, [name])
    enter(if passes?, do: :passing, else: :fenced)
    trial = run.()

    if why = List.first(List.wrap(earlier) ++ List.wrap(met())),
      do: %{trial | outcome: {:fenced, why}},
      else: trial
  end

  @doc "Waits for the late effects of the calls so far. Returns why they are dropped, if they are."
  @spec linger() :: String.t() | nil
  def linger do
    Process.sleep(@linger)
    why = met()
    if why == nil, do: add(:quiet, names(:recent))
    why
  end

  @doc "Learns what the application tries without a call, for which no call is then dropped."
  @spec idle() :: nil
  def idle do
    enter(:idle)
    linger()
    enter(:fenced)
    nil
  end

  @doc "Runs a restart of the application. No call is dropped for what that tries."
  @spec restart((() -> term)) :: term
  def restart(run) do
    enter(:fenced)
    run.()
    Process.delete({__MODULE__, :recent})
    met()
  end

  defp enter(mode) do
    if Process.put(__MODULE__, mode) == :passing and mode != :passing, do: Process.sleep(@gap)
    everywhere(:rehearse, [mode])
  end

  # The functions that were called since the last restart, and those seen to have no late effect.
  defp names(kind), do: Process.get({__MODULE__, kind}, [])
  defp add(kind, more), do: Process.put({__MODULE__, kind}, Enum.uniq(names(kind) ++ more))

  defp met do
    List.first(
      for {:ok, target} when target != nil <- everywhere(:take_met, []),
          do: "it meets the fence: it tries to #{target}"
    )
  end

  defp everywhere(function, arguments),
    do: :erpc.multicall([node() | Node.list()], Fence, function, arguments, 5_000)
end
