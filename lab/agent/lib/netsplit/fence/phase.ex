defmodule Netsplit.Fence.Phase do
  @moduledoc """
  How far this VM is in starting the application.

    * `:first_boot` lasts until the CLI closes a strict fence, before the first call under test.
    * `:boot` is any other start.
    * `:settling` follows a boot, since clients connect after their `init/1` has returned.
    * `:running` is the rest.
  """

  @type t :: :first_boot | :boot | :settling | :running

  @settling_ms 1_000

  @doc "The caller owns the table, so it must live as long as the VM."
  @spec start() :: true
  def start do
    :ets.new(__MODULE__, [:named_table, :public, read_concurrency: true])
    enter(:boot)
  end

  @spec current() :: t
  def current do
    case :ets.lookup(__MODULE__, :phase) do
      [{_, :settling, since}] -> if now() - since < @settling_ms, do: :settling, else: :running
      [{_, phase, _since}] -> phase
    end
  end

  @spec enter(t) :: true
  def enter(phase), do: :ets.insert(__MODULE__, {:phase, phase, now()})

  @doc "Runs `start` as a boot, or as part of the first one."
  @spec boot((() -> result)) :: result when result: term
  def boot(start) do
    if current() != :first_boot, do: enter(:boot)
    start.()
  after
    if current() != :first_boot, do: enter(:settling)
  end

  @doc "No call under test runs then."
  @spec starting?() :: boolean
  def starting?, do: current() in [:first_boot, :boot]

  defp now, do: :erlang.monotonic_time(:millisecond)
end
