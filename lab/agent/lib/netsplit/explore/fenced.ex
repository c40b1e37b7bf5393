defmodule Netsplit.Explore.Fenced do
  @moduledoc "Tells a rehearsal what meets the fence on any of its nodes."

  alias Netsplit.Explore.{Candidates, Trial}
  alias Netsplit.Fence

  # For a timer of up to a second.
  @linger 1_100
  # Keeps a call's late effects apart from those of a call for which the fence is open, or shut.
  @gap 300

  @doc "Runs a trial, which fails if it meets the fence. It is open for what `--explore-with` names."
  @spec trial(Candidates.t(), (() -> Trial.t())) :: Trial.t()
  def trial(%{does: does}, run) do
    enter(if :added in does, do: :passing, else: :fenced)
    trial = run.()
    if why = met(), do: %{trial | outcome: {:fenced, why}}, else: trial
  end

  @doc "Waits for the late effects of the calls so far. Returns why they are dropped, if they are."
  @spec linger() :: String.t() | nil
  def linger do
    Process.sleep(@linger)
    met()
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
    met()
  end

  defp enter(mode) do
    former = Process.put(__MODULE__, mode)
    if former not in [nil, mode] and :passing in [former, mode], do: Process.sleep(@gap)
    everywhere(:rehearse, [mode])
  end

  defp met do
    List.first(
      for {:ok, target} when target != nil <- everywhere(:take_met, []),
          do: "it meets the fence: it tries to #{target}"
    )
  end

  defp everywhere(function, arguments),
    do: :erpc.multicall([node() | Node.list()], Fence, function, arguments, 5_000)
end
