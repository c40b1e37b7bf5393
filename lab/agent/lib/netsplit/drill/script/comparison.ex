defmodule Netsplit.Drill.Script.Comparison do
  @moduledoc """
  Remembers the operands of the last comparison in a process, so that a failed `wait_until` can show
  them. A comparison inside `on` has one for each node that answered with a falsy value.
  """

  alias Netsplit.Drill.Text

  @typedoc "The source of a comparison, and its operands by name."
  @type t :: {String.t(), keyword}

  @spec note(String.t(), keyword) :: term
  def note(text, operands), do: Process.put(__MODULE__, [{nil, {text, operands}}])

  @doc "Adds the comparison that a node made, in place of its earlier one and the script's own."
  @spec note_from(String.t(), t | nil) :: term
  def note_from(node, comparison) do
    others = Enum.reject(Process.get(__MODULE__, []), &(elem(&1, 0) in [nil, node]))
    Process.put(__MODULE__, if(comparison, do: others ++ [{node, comparison}], else: others))
  end

  @spec last() :: t | nil
  def last, do: with({_node, last} <- List.last(Process.get(__MODULE__, [])), do: last)

  @spec forget() :: term
  def forget, do: Process.delete(__MODULE__)

  @doc "Returns a line for each operand. A comparison is quoted unless it is the whole `condition`."
  @spec lines(String.t()) :: [String.t()]
  def lines(condition) do
    Process.get(__MODULE__, [])
    |> Enum.chunk_by(fn {_node, {text, _operands}} -> text end)
    |> Enum.flat_map(fn [{_node, {text, _operands}} | _] = same ->
      values =
        for {node, {_text, operands}} <- same, {name, value} <- operands do
          operand_line(node, name, value)
        end

      if text == condition, do: values, else: ["last comparison: `#{text}`" | values]
    end)
  end

  @spec operand_line(term, term, term) :: String.t()
  defp operand_line(node, name, value),
    do: "#{name}#{if node, do: " on #{node}"}: #{Text.shown(value)}"
end
