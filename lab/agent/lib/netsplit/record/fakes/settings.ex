defmodule Netsplit.Record.Fakes.Settings do
  @moduledoc """
  Selects the settings that can name a fake. A module in the settings of a Repo, an endpoint or a
  framework extends that library, as Postgrex types do, even if only `test.exs` names it. Mailers
  and HTTP clients are not listed: their adapters do stand in for a provider.
  """

  @frameworks ~w(elixir logger ecto ecto_sql ecto_sqlite3 exqlite db_connection postgrex geo_postgis
                 phoenix phoenix_ecto phoenix_live_view phoenix_pubsub phoenix_template plug gettext
                 oban ash ash_postgres spark absinthe libcluster)a

  # Of a Repo, a Nebulex cache and an endpoint. Not `__adapter__`, which a Tesla client has too.
  @library_exports [:get_dynamic_repo, :get_dynamic_cache, :__sockets__]

  @doc "Returns the values of those settings that are not a known library's."
  @spec candidates([{application :: atom, key :: term, value :: term}]) :: [term]
  def candidates(settings) do
    for {application, key, value} <- settings,
        application not in @frameworks and not library_key?(key),
        do: value
  end

  defp library_key?(Oban), do: true

  defp library_key?(key) do
    is_atom(key) and match?("Elixir." <> _, Atom.to_string(key)) and Code.ensure_loaded?(key) and
      Enum.any?(@library_exports, &function_exported?(key, &1, 0))
  end
end
