defmodule Mix.Netsplit.Signals do
  @moduledoc false
  # Replaces OTP's signal handler, which would stop the VM before the lab has cleaned up.
  # `System.trap_signal/2` would leave that handler installed.
  @behaviour :gen_event

  @server :erl_signal_server
  @signals [:sigquit, :sigterm, :sigtstp]

  @doc "While `work` runs, the caller gets each signal as `{#{inspect(__MODULE__)}, signal}`."
  @spec trap((() -> result)) :: result when result: var
  def trap(work) do
    :ok = :gen_event.swap_handler(@server, {:erl_signal_handler, []}, {__MODULE__, self()})
    Enum.each(@signals, &:os.set_signal(&1, :handle))
    work.()
  after
    :os.set_signal(:sigtstp, :default)
    :gen_event.swap_handler(@server, {__MODULE__, []}, {:erl_signal_handler, []})
  end

  @impl true
  def init({owner, _}), do: {:ok, owner}

  @impl true
  def handle_event(signal, owner) do
    if signal in @signals, do: send(owner, {__MODULE__, signal})
    {:ok, owner}
  end

  @impl true
  def handle_call(_, owner), do: {:ok, :ok, owner}
end
