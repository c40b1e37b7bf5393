defmodule Netsplit.Record.Progress do
  @moduledoc """
  Reports each passed or failed test to the CLI, whichever formatters the project uses. Waits for
  the CLI between the test helper and the first test.
  """

  @spec start(map) :: :ok
  def start(_) do
    events = [suite_started: 2, test_finished: 2]
    Netsplit.Patch.replace(ExUnit.EventManager, events, {__MODULE__, :hook})
  end

  @doc false
  @spec hook(atom, list, function) :: term
  def hook(:suite_started, arguments, original) do
    Netsplit.Control.pause(:mix_paused, :seeded)
    apply(original, arguments)
  end

  def hook(:test_finished, [_manager, %{state: state} = test] = arguments, original) do
    if state == nil or elem(state, 0) == :failed, do: Netsplit.Control.emit(:test_recorded, nil)
    if match?({kind, _} when kind in [:failed, :invalid], state), do: report_failure(test)
    apply(original, arguments)
  end

  defp report_failure(%{name: name, tags: tags}) do
    path = Netsplit.Record.Modules.relative_path(tags.file)
    Netsplit.Control.emit(:test_failed, %{name: to_string(name), path: path, line: tags.line})
  end
end
