# Fails with: "clock-wall-local-deadline" is false
defmodule Proofs.Retry do
  def run(fun), do: loop(fun, System.system_time(:millisecond) + 60_000)

  defp loop(fun, deadline) do
    if System.system_time(:millisecond) < deadline do
      fun.() || loop(fun, deadline)
    else
      :timeout
    end
  end
end
