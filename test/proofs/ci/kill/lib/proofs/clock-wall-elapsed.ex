# Fails with: "clock-wall-elapsed" is false
defmodule Proofs.Stopwatch do
  def measure(fun) do
    start = System.system_time(:millisecond)
    fun.()
    System.system_time(:millisecond) - start
  end
end
