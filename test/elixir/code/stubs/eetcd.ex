# The signatures of eetcd 0.6.
defmodule :eetcd_lock do
  def new(name) when is_atom(name), do: %{}
  def with_timeout(%{} = context, timeout) when is_integer(timeout), do: context
end

defmodule :eetcd_kv do
  def new, do: %{}
  def with_key(%{} = context, key) when is_binary(key), do: context
  def with_value(%{} = context, value) when is_binary(value), do: context
end

defmodule :eetcd_compare do
  def new(key) when is_binary(key), do: %{key: key}
  def mod_revision(%{} = compare, ~c"=", revision) when is_integer(revision), do: compare
end

defmodule :eetcd_op do
  def put(%{}), do: %{request: nil}
end
