defmodule Mix.Netsplit.Input do
  @moduledoc false
  # Before OTP 28 the VM consumes standard input from startup, so it must relay it to the CLI. The
  # CLI sends a request packet, and receives the available bytes, or an empty packet at EOF.
  #
  # The relay is a task that accepts `:read` and `:close`. It starts on the first request, so a
  # command that reads nothing leaves the input for the next task of an alias.
  alias Mix.Netsplit.Input.{Otp25, Otp26}

  @type t :: :unused | Task.t()

  @doc "Returns the environment variable that tells the CLI whether its input is relayed."
  @spec relay_env_var() :: {charlist(), charlist() | false}
  def relay_env_var,
    do: {~c"NETSPLIT_RELAYED_INPUT", otp_release() < 28 and vm_reads_stdin?() and ~c"1"}

  @doc "Requests input, which the caller receives as `{#{inspect(__MODULE__)}, bytes}`."
  @spec request(t()) :: t()
  def request(:unused) do
    owner = self()
    relay = if otp_release() < 26, do: Otp25, else: Otp26
    request(Task.async(relay, :run, [&send(owner, {__MODULE__, &1})]))
  end

  def request(%Task{pid: pid} = relay) do
    send(pid, :read)
    relay
  end

  @spec close(t()) :: :ok
  def close(:unused), do: :ok

  def close(%Task{pid: pid} = relay) do
    send(pid, :close)
    Task.await(relay, :infinity)

    receive do
      {__MODULE__, _} -> :ok
    after
      0 -> :ok
    end
  end

  defp otp_release, do: String.to_integer(System.otp_release())

  # Whether the VM reads standard input. The last of `-noshell` and `-noinput` wins.
  defp vm_reads_stdin? do
    flags = for {flag, _} <- :init.get_arguments(), flag in [:noshell, :noinput], do: flag
    List.last(flags) != :noinput
  end
end
