defmodule MyApp.Thing do
  @moduledoc """
  Small values in etcd with compare-and-set: a write based on a stale revision is rejected.

  Open the connection at application startup: `:eetcd.open(:thing, [~c"127.0.0.1:2379"])`.
  """

  @connection :thing

  @doc "Returns `{value, revision}`, or `{nil, 0}`. A key is a string, integer or atom."
  def fetch(key) do
    case ask(fn -> :eetcd_kv.get(@connection, name(key)) end) do
      {:ok, %{kvs: [%{value: value, mod_revision: revision}]}} -> {value, revision}
      {:ok, %{kvs: []}} -> {nil, 0}
      {:error, reason} -> raise "could not read from etcd: #{inspect(reason)}"
    end
  end

  @doc """
  Writes if the revision is unchanged: `:ok` or `{:error, :changed}`. After another error the write
  may still be applied.
  """
  def put(key, revision, value) when is_binary(value) do
    unchanged = :eetcd_compare.mod_revision(:eetcd_compare.new(name(key)), ~c"=", revision)
    new = :eetcd_kv.new() |> :eetcd_kv.with_key(name(key)) |> :eetcd_kv.with_value(value)

    case ask(fn -> :eetcd_kv.txn(@connection, [unchanged], [:eetcd_op.put(new)], []) end) do
      {:ok, %{succeeded: true}} -> :ok
      {:ok, %{succeeded: false}} -> {:error, :changed}
      {:error, reason} -> {:error, reason}
    end
  end

  # In a process of its own: after a timeout, eetcd sends the late reply to whoever asked.
  defp ask(request) do
    :erpc.call(node(), request, 15_000)
  catch
    :error, {:erpc, reason} -> {:error, reason}
  end

  defp name(key) when key != nil and not is_list(key), do: "thing/#{key}"
end
