defmodule Netsplit.Record.Definitions do
  @moduledoc "Reads a module's functions from its debug info, with their macros expanded."

  @type clause :: %{name: atom, line: integer | nil, parameters: [Macro.t()], body: Macro.t()}

  @doc "Returns no clauses for a module without Elixir's debug info."
  @spec clauses(module) :: [clause]
  def clauses(module) do
    for {_, beam, _} <- [:code.get_object_code(module)],
        {{name, _}, kind, _, clauses} when kind in [:def, :defp] <-
          Netsplit.Rewrite.definitions(beam),
        {meta, parameters, _, body} <- clauses,
        do: %{name: name, line: meta[:line], parameters: parameters, body: body}
  end

  @doc "Every expression and pattern in the clauses, at any depth."
  @spec forms([clause]) :: [Macro.t()]
  def forms(clauses), do: Enum.flat_map(clauses, &Macro.prewalker([&1.parameters, &1.body]))

  @doc "Identifies a variable within its clause. Returns nil for any other form."
  @spec variable(Macro.t()) :: {atom, term} | nil
  def variable({name, meta, context}) when is_atom(name) and is_atom(context),
    do: {name, meta[:version]}

  def variable(_form), do: nil
end
