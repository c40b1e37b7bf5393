defmodule MyApp.Thing.Writer do
  @moduledoc """
  Writes buffered entries to Postgres in batches. While the database is down or refuses writes, the
  entries stay in the buffer. So do those whose partition is missing, and all while a required
  column has no default.

  An entry that violates a constraint or overflows a column moves to the table of rejected entries,
  with the reason. Read it with `:erlang.binary_to_term/1`, and add it again once that is fixed.
  """

  require Logger
  alias MyApp.Repo

  @reject """
  INSERT INTO "thing_rejected" (id, entry, reason, at) VALUES (sha256($1), $1, $2, now())
  ON CONFLICT DO NOTHING
  """

  @doc "Returns the id as text. Raises if Postgres could not store or index it."
  @spec id!(String.t() | charlist | integer | atom) :: String.t()
  # `:inet.ntoa/1` returns a charlist. Other lists raise, because two can give the same text.
  def id!([_ | _] = id), do: id!(for(char <- id, into: "", do: <<char::utf8>>))

  def id!(id) when id != nil and not is_list(id) do
    id = to_string(id)

    if byte_size(id) > 2_000 or not String.valid?(id) or String.contains?(id, <<0>>),
      do: raise(ArgumentError, "an id must be text of at most 2,000 bytes")

    id
  end

  @doc "Returns the value. Raises if Postgres could not store it as JSON."
  @spec json!(value) :: value when value: term
  def json!(value) do
    library = Application.get_env(:postgrex, :json_library, Jason)
    json = IO.iodata_to_binary(library.encode_to_iodata!(value))

    # An escaped backslash before `u0000` is ordinary text.
    if json |> String.replace("\\\\", "") |> String.contains?("\\u0000"),
      do: raise(ArgumentError, "Postgres cannot store a NUL character")

    value
  end

  @doc """
  Calls `insert` with each batch, and `remove` with each entry that was stored or rejected. It keeps
  their order, stops at the first batch that must wait, and never raises. Entries must be unique.
  """
  @spec write([entry], ([entry] -> term), (entry -> term)) :: :ok | :postponed when entry: tuple
  def write(entries, insert, remove) do
    entries |> Enum.chunk_every(5_000) |> Enum.each(&write_batch(&1, insert, remove))
  rescue
    # Ecto's sandbox, in tests.
    DBConnection.OwnershipError -> :postponed
  catch
    kind, reason ->
      Logger.warning("Write postponed: #{Exception.format_banner(kind, reason)}")
      :postponed
  end

  # Halves a rejected batch until the bad entry is alone.
  defp write_batch(batch, insert, remove) do
    insert.(batch)
    Enum.each(batch, remove)
  rescue
    error ->
      if retry?(error), do: reraise(error, __STACKTRACE__)
      # If an empty batch raises too, the entries are not at fault, and they stay.
      insert.([])

      case Enum.split(batch, div(length(batch), 2)) do
        {[], [entry]} ->
          reason = inspect(Exception.message(error))
          Repo.query!(@reject, [:erlang.term_to_binary(entry), reason])
          Logger.error("Rejected #{inspect(elem(entry, 0))}: #{reason}")
          remove.(entry)

        {first, second} ->
          write_batch(first, insert, remove)
          write_batch(second, insert, remove)
      end
  end

  # Postgres reports a missing partition as a violated check without a name. The row is good.
  defp retry?(%Postgrex.Error{postgres: %{pg_code: "23514"} = fields}), do: !fields[:constraint]

  # No entry has a null, so the table requires a column that this code does not write.
  defp retry?(%Postgrex.Error{postgres: %{pg_code: "23502"}}), do: true

  # These SQLSTATE classes mean a bad row: invalid data, a violated constraint, a size limit.
  defp retry?(%Postgrex.Error{postgres: %{pg_code: code}}),
    do: not String.starts_with?(code, ["22", "23", "54"])

  defp retry?(%type{}), do: type in [DBConnection.ConnectionError, Postgrex.Error]
end
