defmodule MyApp.Thing do
  @moduledoc """
  Small files in a Postgres table of their own. Other rows hold only a file's key.

  A file never changes, so its key is also its `etag`. Its type is what the uploader claimed, so
  only those in `@passive` are returned: as HTML or SVG, a file could run scripts on your site.
  """

  alias MyApp.Repo

  @largest 1_000_000
  @passive ~w(image/png image/jpeg image/gif image/webp image/avif application/pdf text/plain
              text/csv application/json application/zip audio/mpeg video/mp4 video/webm)
  @put ~s|INSERT INTO "thing" (key, content_type, bytes) VALUES ($1, $2, $3)|
  @fetch ~s|SELECT content_type, bytes FROM "thing" WHERE key = $1|
  @delete ~s|DELETE FROM "thing" WHERE key = $1|

  @doc "Stores a file under a new random key. Call it in the transaction that saves that key."
  @spec put(binary, String.t()) :: {:ok, String.t()} | {:error, :too_large}
  def put(bytes, _content_type) when byte_size(bytes) > @largest, do: {:error, :too_large}

  def put(bytes, content_type) when is_binary(bytes) and is_binary(content_type) do
    key = Base.url_encode64(:crypto.strong_rand_bytes(18))
    Repo.query!(@put, [key, content_type, bytes], log: false)
    {:ok, key}
  end

  @doc "The file of a key, or nil. Any other type becomes `application/octet-stream`."
  @spec fetch(String.t()) :: %{content_type: String.t(), bytes: binary, etag: String.t()} | nil
  def fetch(key) when is_binary(key) do
    case Repo.query!(@fetch, [key]).rows do
      [[type, bytes]] -> %{content_type: passive(type), bytes: bytes, etag: ~s("#{key}")}
      [] -> nil
    end
  end

  @doc "Deletes a file, if it exists."
  @spec delete(String.t()) :: :ok
  def delete(key) when is_binary(key) do
    Repo.query!(@delete, [key])
    :ok
  end

  @spec passive(String.t()) :: String.t()
  defp passive(type) do
    bare = type |> String.downcase() |> String.replace(~r/; ?charset=[\w-]+\z/, "")
    if bare in @passive, do: type, else: "application/octet-stream"
  end
end
