# The signatures of eetcd 0.6.
defmodule :eetcd_lease do
  def grant(name, seconds) when is_atom(name) and is_integer(seconds), do: {:ok, %{ID: 1}}
  def keep_alive_once(name, lease) when is_atom(name) and is_integer(lease), do: Process.get(:unknown)
  def revoke(name, lease) when is_atom(name) and is_integer(lease), do: {:ok, %{}}
end

defmodule :eetcd_lock do
  def new(name) when is_atom(name), do: %{}
  def with_timeout(%{} = context, timeout) when is_integer(timeout), do: context
  def lock(%{}, name, lease) when is_binary(name) and is_integer(lease), do: Process.get(:unknown)
end

defmodule :eetcd_kv do
  def new, do: %{}
  def with_key(%{} = context, key) when is_binary(key), do: context
  def with_value(%{} = context, value) when is_binary(value), do: context
  def get(name, key) when is_atom(name) and is_binary(key), do: Process.get(:unknown)

  def txn(name, [%{}], [%{}], []) when is_atom(name), do: Process.get(:unknown)
end

defmodule :eetcd_compare do
  def new(key) when is_binary(key), do: %{key: key}
  def mod_revision(%{} = compare, ~c"=", revision) when is_integer(revision), do: compare
end

defmodule :eetcd_op do
  def put(%{}), do: %{request: nil}
end
