defmodule Proofs.Repeater do
  @moduledoc "Runs a check again and again, so that one is under way when the clock is stepped."

  @doc "The first call starts the check. It is false from its first failure on."
  def holds?(name, check) do
    if :persistent_term.get(name, nil) == nil do
      :persistent_term.put(name, true)
      spawn(fn -> repeat(name, check) end)
    end

    :persistent_term.get(name)
  end

  defp repeat(name, check) do
    if check.(), do: repeat(name, check), else: :persistent_term.put(name, false)
  end
end
