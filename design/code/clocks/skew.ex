defmodule MyApp.Thing do
  @moduledoc """
  Measures the offset between another node's wall clock and this node's.
  """

  @doc """
  How far the clock of a node is ahead: `{:ok, offset_us, error_us}`.

  Assumes that the remote clock was read halfway through the round trip, so the error bound is
  half of the round trip. Take several samples and use the one with the smallest error.
  """
  def of(node, timeout \\ 2_000) do
    here = System.os_time(:microsecond)
    sent = System.monotonic_time(:microsecond)
    # A send on a full link blocks, whatever the call's timeout. So another local process sends.
    call = [node, System, :os_time, [:microsecond], timeout]
    there = :erpc.call(node(), :erpc, :call, call, timeout)
    half = div(System.monotonic_time(:microsecond) - sent, 2)
    {:ok, there - here - half, half}
  catch
    :error, {:erpc, reason} -> {:error, reason}
    :error, {:exception, {:erpc, reason}, _stack} -> {:error, reason}
  end
end
