defmodule Netsplit.Fence.Strict do
  @moduledoc """
  The strict fence of `--offline` and `--explore`: keeps the facts that `Netsplit.Fence.Decision`
  needs, and carries out its decisions.
  """

  alias Netsplit.{Control, Fence}
  alias Netsplit.Fence.{Decision, Phase}

  @typedoc "How often the first boot accessed each target."
  @type needs :: %{Fence.target() => pos_integer}

  @handshake_ms 300

  @doc "The caller owns the table, so it must live as long as the VM."
  @spec start() :: term
  def start, do: :ets.new(__MODULE__, [:named_table, :public, read_concurrency: true])

  @doc "Turns the strict fence on. Without `needs`, this is the first boot."
  @spec restrict(%{needs: needs | nil, passed: [Fence.target()], isMadeUp: boolean}) :: nil
  def restrict(%{needs: needs, passed: passed, isMadeUp: made_up?}) do
    Enum.each(passed, &pass/1)
    if needs, do: put(:needs, needs), else: Phase.enter(:first_boot)
    put(:made_up?, made_up?)
    turn_on()
    nil
  end

  @spec turn_on() :: true
  def turn_on, do: put(:on?, true)

  @spec on?() :: boolean
  def on?, do: get(:on?, false)

  @doc "Ends the first boot. Later boots may repeat the accesses in `needs`."
  @spec close(%{needs: needs}) :: nil
  def close(%{needs: needs}) do
    put(:needs, needs)
    Phase.enter(:running)
    nil
  end

  @doc "Opens a target for good."
  @spec pass(Fence.target()) :: true
  def pass(target), do: put({:passed?, target}, true)

  @doc "Call it when a boot begins."
  @spec reset_counts() :: true
  def reset_counts, do: :ets.match_delete(__MODULE__, {{:used, :_}, :_})

  @spec judge(Decision.access(), Fence.target()) :: :permitted | :boot | :refused
  def judge(access, target) do
    facts = %{
      phase: Phase.current(),
      trial: trial(),
      needed: Map.get(needs(), target, 0),
      used: :ets.update_counter(__MODULE__, {:used, target}, 1, {nil, 0}),
      passed?: get({:passed?, target}, false),
      busy?: get({:busy?, target}, false),
      made_up?: get(:made_up?, false)
    }

    decision = Decision.decide(access, facts)
    record(decision, target, facts)
    Map.get(%{need: :boot, repeat: :boot, refuse: :refused}, decision, :permitted)
  end

  defp record(:need, target, %{used: count}),
    do: Control.emit(:fence_needed, %{target: target, count: count})

  defp record(:pass, target, _facts), do: Control.emit(:fence_passed, target)
  defp record(:busy, target, _facts), do: put({:busy?, target}, true)
  defp record(_decision, _target, _facts), do: nil

  @doc "Keeps a target for `take_met/0`, unless the application also tries it without a call."
  @spec note_blocked(Fence.target()) :: term
  def note_blocked(target) do
    if trial() in [:idle, :resting], do: put({:background?, target}, true)

    unless get({:background?, target}, false) or Phase.current() == :first_boot,
      do: :ets.insert_new(__MODULE__, {:met, target})
  end

  @doc "Returns and clears the first target that was blocked since the last call."
  @spec take_met() :: Fence.target() | nil
  def take_met do
    case :ets.take(__MODULE__, :met) do
      [{_, target}] -> target
      _ -> nil
    end
  end

  @doc "Announces the next trial of `--explore`."
  @spec rehearse(:idle | :fenced | :passing) :: true
  def rehearse(next) do
    if boot_accessed_outside?(), do: await_boot()
    if Phase.current() == :settling, do: Phase.enter(:running)
    put(:trial, if(next == :idle and trial() not in [:none, :idle], do: :resting, else: next))
  end

  # Waits for the boot's connections and handshakes, so that they are not confused with a call's.
  defp await_boot do
    cond do
      Phase.current() != :settling ->
        :ok

      Enum.all?(needs(), fn {target, count} -> get({:used, target}, 0) >= count end) ->
        Process.sleep(@handshake_ms)

      true ->
        with :ok <- Process.sleep(20), do: await_boot()
    end
  end

  @doc "Whether the first boot accessed anything outside the node."
  @spec boot_accessed_outside?() :: boolean
  def boot_accessed_outside?, do: needs() != %{}

  defp needs, do: get(:needs, %{})
  defp trial, do: get(:trial, :none)
  defp put(key, value), do: :ets.insert(__MODULE__, {key, value})

  defp get(key, default) do
    case :ets.lookup(__MODULE__, key) do
      [{_, value}] -> value
      _ -> default
    end
  end
end
