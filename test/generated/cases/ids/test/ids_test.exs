defmodule IdsTest do
  use ExUnit.Case

  alias Shop.Uuid

  defmodule Order do
    use Shop.Schema
    schema("orders", do: field(:total, :integer))
  end

  test "ids differ, and sort by time" do
    [{[:id], {module, function, args}}] = Order.__schema__(:autogenerate)

    for next <- [&Uuid.next/0, fn -> apply(module, function, args) end] do
      assert MapSet.size(MapSet.new(1..1_000, fn _ -> next.() end)) == 1_000
      ids = Stream.interval(2) |> Stream.map(fn _ -> next.() end) |> Enum.take(20)
      assert ids == Enum.sort(ids)
    end
  end
end
