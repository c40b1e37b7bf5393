# Fails with: "bootstrap-by-sleep" is true on
defmodule Proofs.Founder do
  use Agent

  def start_link(_), do: Agent.start_link(&bootstrap/0, name: __MODULE__)
  def founder?, do: Agent.get(__MODULE__, &(&1 == :ok))

  defp bootstrap do
    :stopped = :mnesia.stop()
    Process.sleep(200)

    if Node.list() == [] do
      :mnesia.create_schema([node()])
    else
      :joining
    end
  end
end
