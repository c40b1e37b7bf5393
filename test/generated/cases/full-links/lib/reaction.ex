defmodule Shop.Reaction do
  @moduledoc "A callback that leaves a task's messages behind, and raises at its first try."

  def run(event) do
    Task.async(fn -> :ok end)
    if Process.put(:tried, event) != event, do: raise("not yet")
    :persistent_term.put(:quorum, event)
  end
end
