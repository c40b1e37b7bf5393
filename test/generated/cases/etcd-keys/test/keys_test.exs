defmodule KeysTest do
  use ExUnit.Case
  alias Shop.Lock

  setup_all do
    %{host: host, port: port} = URI.parse(System.fetch_env!("ETCD_URL"))
    {:ok, _pid} = :eetcd.open(:lock, [~c"#{host}:#{port}"])
    on_exit(fn -> :eetcd.close(:lock) end)
  end

  # Holds all keys at once, each in its own process.
  defp hold([], last), do: last.()

  defp hold([key | rest], last) do
    task = Task.async(fn -> with {:ok, result} <- Lock.run(key, fn -> hold(rest, last) end), do: result end)
    Task.await(task, :infinity)
  end

  test "a key does not wait for one that begins with it" do
    assert hold(["a/b/c", "a/b", "a/", "a", "a%2Fb", "/", ""], fn -> :held end) == :held
  end

  test "a key with a slash waits for itself" do
    assert {:error, _timeout} = hold(["x/y", "x/y"], fn -> :held end)
  end

  test "a key without a slash has the name that older code gives it" do
    request = :eetcd_kv.new(:lock) |> :eetcd_kv.with_key("lock/50% off/") |> :eetcd_kv.with_prefix()
    assert {:ok, %{kvs: [_holder]}} = hold(["50% off"], fn -> :eetcd_kv.get(request) end)
  end
end
