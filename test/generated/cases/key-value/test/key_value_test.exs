defmodule KeyValueTest do
  use ExUnit.Case
  alias ExAws.Dynamo
  alias Shop.{Files, Http, Lock, Records}

  # A mutant's run finds the tables and items of the run before.
  setup_all do
    ExAws.request(ExAws.S3.put_bucket("files", "us-east-1"))

    for table <- ["lock", "records"] do
      ExAws.request(Dynamo.create_table(table, "id", %{id: :string}, 1, 1))

      Stream.repeatedly(fn -> ExAws.request!(Dynamo.describe_table(table)) end)
      |> Enum.find(&(&1["Table"]["TableStatus"] == "ACTIVE"))
    end

    :ok
  end

  setup do: %{id: System.os_time()}

  test "a file comes back, and neither of its links can overwrite it" do
    {:ok, key, url} = Files.upload()
    once = [{"if-none-match", "*"}]
    assert {:ok, %{status_code: 200}} = Http.request(:put, url, <<0, 255>>, once)
    assert {:ok, %{status_code: 412}} = Http.request(:put, url, "other", once)
    assert {:ok, %{status_code: refused}} = Http.request(:put, url, "other")
    assert refused in [400, 403]
    {:ok, url} = Files.download(key)
    assert {:ok, %{body: <<0, 255>>}} = Http.request(:get, url)
    assert {:ok, %{status_code: 403}} = Http.request(:put, url, "other")
  end

  test "a blank key gets no link, which would list the bucket" do
    for key <- ["", "/", "//", "?list-type=2", "/?versions"],
        do: assert(Files.download(key) == {:error, :invalid_key})
  end

  test "data comes back, also under keys that are DynamoDB's type names", %{id: id} do
    assert Records.fetch(id) == nil
    plain = [nil, false, 1, 1.5, "é", <<255>>, [], %{}, MapSet.new([1, 2])]
    sizes = for key <- ~w(S M L B N Item Items), do: %{key => 1, "XL" => [%{key => "a"}]}

    for {data, version} <- Enum.with_index(plain ++ sizes) do
      assert Records.put(id, version, data) == {:ok, version + 1}
      assert Records.fetch(id) == {data, version + 1}
    end
  end

  test "concurrent updates all count", %{id: id} do
    Task.await_many(for(_ <- 1..10, do: Task.async(fn -> increment(id) end)), :infinity)
    assert Records.fetch(id) == {10, 10}
    for stale <- [0, 9], do: assert(Records.put(id, stale, 0) == {:error, :changed})
  end

  test "a lost reply is not reported as a conflict", %{id: id} do
    Http.lose_reply()
    assert Records.put(id, 0, "saved") == {:error, :timeout}
    assert Records.fetch(id) == {"saved", 1}
    Http.lose_reply()
    assert Lock.run(id, & &1) == {:ok, 2}
  end

  test "a key has one holder, and each has a higher token", %{id: id} do
    rival = fn _fence -> Task.await(Task.async(fn -> Lock.run(id, & &1) end)) end
    assert Lock.run(id, rival) == {:ok, {:error, :held}}
    assert Lock.run(id, fn _fence -> Lock.run(id, & &1) end) == {:ok, {:ok, 2}}
    tasks = for _ <- 1..8, do: Task.async(fn -> next_token(id) end)
    assert Enum.sort(Task.await_many(tasks, :infinity)) == Enum.to_list(3..10)
  end

  test "work that raises or takes too long frees its key", %{id: id} do
    assert_raise RuntimeError, fn -> Lock.run(id, fn _fence -> raise "failed" end) end
    assert Lock.run(id, fn _fence -> Process.sleep(:infinity) end) == {:error, :timeout}
    assert Lock.run(id, & &1) == {:ok, 3}
  end

  defp increment(id) do
    {count, version} = Records.fetch(id) || {0, 0}
    with {:error, :changed} <- Records.put(id, version, count + 1), do: increment(id)
  end

  defp next_token(id) do
    case Lock.run(id, & &1) do
      {:ok, token} -> token
      {:error, :held} -> next_token(id)
    end
  end
end
