# The signatures of ExAws 2 with ExAws.Dynamo 4.
defmodule ExAws do
  def request(%{}, _config \\ []), do: Process.get(:unknown)
  def request!(%{}), do: Process.get(:unknown)
end

defmodule ExAws.Dynamo do
  def get_item(table, key, options \\ []) when is_binary(table), do: operation(key, options)
  def put_item(table, item, options \\ []) when is_binary(table), do: operation(item, options)
  def update_item(table, key, options) when is_binary(table), do: operation(key, options)

  defp operation(%{id: _}, options) when is_list(options), do: %{data: options}
end

defmodule ExAws.Dynamo.Decoder do
  def decode(_value), do: Process.get(:unknown)
end

defmodule ExAws.Config do
  def new(:s3), do: %{}
end

defmodule ExAws.S3 do
  def presigned_url(%{}, method, bucket, key, expires_in: _, headers: _)
      when method in [:get, :put] and is_binary(bucket) and is_binary(key),
      do: Process.get(:unknown)
end
