defmodule Netsplit.TestStart do
  @moduledoc "An ExUnit formatter that waits for the CLI between the boot and the first test."
  use GenServer

  @impl true
  @spec init(term) :: {:ok, nil}
  def init(_options) do
    Netsplit.Control.pause(:tests_start, nil)
    {:ok, nil}
  end

  @impl true
  @spec handle_cast(term, nil) :: {:noreply, nil}
  def handle_cast(_event, nil), do: {:noreply, nil}
end
