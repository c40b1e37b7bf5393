defmodule Netsplit.TestResults do
  @moduledoc "An ExUnit formatter that sends the result of each test to the CLI."
  use GenServer

  @impl true
  @spec init(term) :: {:ok, nil}
  def init(_options), do: {:ok, nil}

  @impl true
  @spec handle_cast(term, nil) :: {:noreply, nil}
  def handle_cast({:test_finished, %{state: state, tags: tags} = test}, nil) do
    if state == nil or elem(state, 0) in [:failed, :invalid] do
      Netsplit.Control.emit(:test_finished, %{
        id: "#{inspect(test.module)} #{test.name}",
        path: Netsplit.Record.Modules.relative(tags.file),
        line: tags.line,
        passed: state == nil
      })
    end

    {:noreply, nil}
  end

  def handle_cast(_event, nil), do: {:noreply, nil}
end
