defmodule Netsplit.TestResults do
  @moduledoc "An ExUnit formatter that sends the result of each test to the CLI."
  use GenServer

  @doc "Returns a test's id. With `parameterize:`, each parameter set has its own id."
  @spec id(map) :: String.t()
  def id(%{parameters: parameters} = test) when map_size(parameters) > 0,
    do: "#{inspect(test.module)} #{test.name} ##{parameter_set_index(test.module, parameters)}"

  def id(test), do: "#{inspect(test.module)} #{test.name}"

  # Uses the index, because inspected parameters may differ between VMs or be ambiguous.
  defp parameter_set_index(module, parameters),
    do: Enum.find_index(module.__ex_unit__(:config).parameterize, &(&1 === parameters))

  @impl true
  @spec init(term) :: {:ok, nil}
  def init(_options), do: {:ok, nil}

  @impl true
  @spec handle_cast(term, nil) :: {:noreply, nil}
  def handle_cast({:test_finished, %{state: state, tags: tags} = test}, nil) do
    if state == nil or elem(state, 0) in [:failed, :invalid] do
      Netsplit.Control.emit(:test_finished, %{
        id: id(test),
        path: Netsplit.Record.Modules.relative_path(tags.file),
        line: tags.line,
        passed: state == nil
      })
    else
      Netsplit.Control.emit(:test_skipped, id(test))
    end

    {:noreply, nil}
  end

  def handle_cast(_event, nil), do: {:noreply, nil}
end
