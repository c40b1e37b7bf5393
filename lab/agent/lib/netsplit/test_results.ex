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

  @typedoc "The tests of the running modules that have no result yet, by id."
  @type pending :: %{String.t() => map}

  @impl true
  @spec init(term) :: {:ok, pending}
  def init(_options), do: {:ok, %{}}

  @impl true
  @spec handle_cast(term, pending) :: {:noreply, pending}
  def handle_cast(event, pending) do
    {tests, pending} = finished_tests(event, pending)
    Enum.each(tests, &report/1)
    {:noreply, pending}
  end

  @doc """
  Returns the tests that an ExUnit event finishes. If a linked process kills `setup_all`, ExUnit
  may report only the module, so its remaining tests fail with it.
  """
  @spec finished_tests(term, pending) :: {[map], pending}
  def finished_tests({:module_started, module}, pending) do
    tests = for test <- module.tests, do: Map.put(test, :parameters, parameters(module))
    {[], Enum.into(tests, pending, &{id(&1), &1})}
  end

  def finished_tests({:test_finished, test}, pending), do: {[test], Map.delete(pending, id(test))}

  def finished_tests({:module_finished, %{state: {:failed, _}} = module}, pending) do
    tests =
      for {_id, test} <- pending,
          test.module == module.name and test.parameters === parameters(module),
          do: %{test | state: {:invalid, module}}

    {tests, Map.drop(pending, Enum.map(tests, &id/1))}
  end

  def finished_tests(_event, pending), do: {[], pending}

  defp parameters(module), do: Map.get(module, :parameters, %{})

  defp report(%{state: state, tags: tags} = test) do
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
  end
end
