defmodule Netsplit.Steps.Declarations do
  @moduledoc "Where a store is declared: the call that created it, or else the line of its child spec."

  alias Netsplit.Steps.{Journal, Program, State}

  @spec note(Journal.store()) :: term
  def note(store) do
    with %{} = place <- Program.whereabouts().place,
         do: State.put_new({:declared, store.name}, place)
  end

  @spec all() :: [map]
  def all do
    lines =
      for path <- Enum.uniq(State.all({:program, {:own, :_}})),
          {:ok, text} <- [File.read(Path.join(Netsplit.Node.project().root, path))],
          String.contains?(text, ["Supervisor.start_link", "Supervisor.init"]),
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

      Map.put(store, :declared, State.get({:declared, store.name}, listed))
    end
  end
end
