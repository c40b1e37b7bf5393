defmodule Shop.Deploy do
  @moduledoc "Boots a node with other code than the project's."

  @external_resource "lib/shop/stock.ex"
  @stock File.read!("lib/shop/stock.ex")
  @released Enum.map_join(Path.wildcard("priv/7e8d51a/*.ex"), &File.read!/1)

  def released, do: Code.compile_string(String.replace(@released, "@groups 64", "@groups 4"))

  def stock_with(clauses) do
    first = "def change({:deliver,"
    Code.compile_string(String.replace(@stock, first, clauses <> first))
  end

  def stage(modules), do: File.write!("staged", :erlang.term_to_binary(modules))

  def load(modules) do
    for {module, binary} <- modules do
      :code.purge(module)
      {:module, _} = :code.load_binary(module, ~c"staged", binary)
    end
  end

  def child_spec(_options), do: %{id: __MODULE__, start: {__MODULE__, :start, []}}

  def start do
    with {:ok, staged} <- File.read("staged"), do: load(:erlang.binary_to_term(staged))
    :ignore
  end
end
