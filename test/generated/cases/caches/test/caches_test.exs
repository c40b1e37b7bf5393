defmodule CachesTest do
  use ExUnit.Case

  alias Shop.{Copies, Local}

  defp hang(_key), do: Process.sleep(:infinity)
  defp in_time(call), do: Task.await(Task.async(call), 15_000)

  test "each caller gets a value within its own maximum age" do
    assert Local.get(:price, 600_000, fn _ -> 1 end) == 1
    assert Local.get(:price, 300_000, fn _ -> 2 end) == 1
    Process.send_after(self(), :aged, 5)
    assert_receive :aged
    assert Local.get(:price, 1, fn _ -> 3 end) == 3
  end

  test "a load that hangs frees its key" do
    assert in_time(fn -> catch_exit(Local.get(1, 600_000, &hang/1)) end) ==
             {:load_failed, :killed}

    assert Local.get(1, 600_000, fn _ -> :new end) == :new
  end

  test "the last copy is served after a load that hangs" do
    Copies.get(1, fn _ -> :old end)
    Cachex.del(Copies.Copies, {:fresh, 1})
    assert in_time(fn -> Copies.get(1, &hang/1) end) == :old
  end
end
