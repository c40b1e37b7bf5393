defmodule Netsplit.Steps.Declarations do
  @moduledoc """
  Finds where each store is declared: the call that created it, or else its child spec.
  """

  alias Netsplit.Steps.{Journal, Program, State}

  @spec record_declaration(Journal.store()) :: term
  def record_declaration(store) do
    with %{} = place <- Program.current_location().place,
         do: State.put_new({:declared, store.name}, place)
  end

  @spec all() :: [map]
  def all do
    lines =
      for path <- Enum.uniq(State.all({:program, {:own, :_}})),
          {:ok, text} <- [File.read(Path.join(Netsplit.Node.project().root, path))],
          String.contains?(text, [".start_link", "Supervisor.init"]),
          {line, number} <- Enum.with_index(String.split(text, "\n"), 1),
          not String.starts_with?(String.trim_leading(line), ["#", "alias ", "defmodule "]),
          do:
            {String.split(line, [" ", ",", "{", "}", "[", "]", "(", ")", "\r"]),
             %{path: path, line: number}}

    for store <- State.all({:store, :_}) do
      name = List.last(String.split(store.name))

      listed =
        Enum.find_value(lines, fn {words, place} ->
          name =~ ~r/^[:A-Z]/ and name in words and place
        end)

      declared = State.get({:declared, store.name}, listed)

      %{
        name: store.name,
        kind: store.kind,
        declared: declared,
        configured: backend_config_place(store, name)
      }
    end
  end

  # Finds per-environment config of the store's backend. Tests often use ETS or the disk where
  # production uses Redis or S3.
  defp backend_config_place(%{kind: kind} = store, name) when kind in [:library, :files] do
    {owner, option} =
      if kind == :files,
        do: {"\\S+", "storage"},
        else: {"(:#{store.library}|\\S+ #{Regex.escape(name)}),", "(backend|adapter)"}

    pattern = ~r/^[ \t]*config #{owner}((?!\bconfig ).)*?\b#{option}:/ms

    Enum.find_value(~w(runtime prod test), fn environment ->
      path = "config/#{environment}.exs"

      with {:ok, text} <- File.read(Path.join(Netsplit.Node.project().root, path)),
           [before, _] <-
             String.split(String.replace(text, ~r/^[ \t]*#.*/m, ""), pattern, parts: 2),
           do: %{path: path, line: length(String.split(before, "\n"))},
           else: (_ -> nil)
    end)
  end

  defp backend_config_place(_store, _name), do: nil
end
