defmodule MyApp.Thing do
  @moduledoc """
  Files in S3 or an S3-compatible store. Clients upload and download them directly, through links
  that expire after ten minutes; the database stores the keys.
  """

  # Your bucket. S3 allows no underscore in its name.
  @bucket "thing"

  @doc """
  A URL to `PUT` a new file to, and its key: `{:ok, key, url}`.

  The client must send the header `If-None-Match: *`, which the bucket's CORS rules must allow.
  A second `PUT` gets status 412, so nobody can replace a file after you have checked it.
  """
  def upload do
    key = Base.url_encode64(:crypto.strong_rand_bytes(16), padding: false)
    with {:ok, url} <- link(:put, key, [{"if-none-match", "*"}]), do: {:ok, key, url}
  end

  @doc "A URL to download a file from: `{:ok, url}` or `{:error, :invalid_key}`."
  def download(key) do
    # A link without an object's name would list the whole bucket.
    if key =~ ~r"^[./]*(\?|$)", do: {:error, :invalid_key}, else: link(:get, key, [])
  end

  defp link(method, key, headers) do
    options = [expires_in: 600, headers: headers]
    ExAws.S3.presigned_url(ExAws.Config.new(:s3), method, @bucket, key, options)
  end
end
