defmodule Netsplit.Record.Progress do
  @moduledoc """
  Reports each passed or failed test to the CLI, whichever formatters the project uses.
  """

  @spec start(map) :: :ok
  def start(_),
    do: Netsplit.Patch.replace(ExUnit.EventManager, [test_finished: 2], {__MODULE__, :hook})

  @doc false
  @spec hook(atom, list, function) :: term
  def hook(:test_finished, [_manager, %{state: state}] = arguments, original) do
    if state == nil or elem(state, 0) == :failed, do: Netsplit.Control.emit(:test_recorded, nil)
    apply(original, arguments)
  end
end
