defmodule Shop.Deploy do
  @moduledoc "Boots a node with an edited `Shop.Stock`."

  @external_resource "lib/shop/stock.ex"
  @stock File.read!("lib/shop/stock.ex")

  @spec stage([{String.t(), String.t()}]) :: :ok
  def stage(edits) do
    source = Enum.reduce(edits, @stock, fn {old, new}, text -> String.replace(text, old, new) end)
    File.write!("staged.exs", source)
  end

  @spec child_spec(term) :: Supervisor.child_spec()
  def child_spec(_options), do: %{id: __MODULE__, start: {__MODULE__, :start, []}}

  @spec start :: :ignore
  def start do
    if File.exists?("staged.exs"), do: Code.compile_file("staged.exs")
    :ignore
  end
end
