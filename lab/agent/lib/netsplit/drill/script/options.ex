defmodule Netsplit.Drill.Script.Options do
  @moduledoc "Checks the options of the steps `cut`, `cut_link` and `restart`."

  alias Netsplit.Drill.Text

  @doc "Returns the fields of the step's command."
  @spec read(:cut | :cut_link | :restart, term) :: {:ok, map} | {:error, String.t()}
  def read(:cut, options) do
    {traffic, others} = Keyword.split(options, [:traffic])

    with {:ok, fields} <- traffic(:cut, traffic),
         {:ok, noticed} <- noticed(others, not fields.traffic),
         do: {:ok, Map.put(fields, :noticed, noticed)}
  end

  def read(:cut_link, options), do: traffic(:cut_link, options)
  def read(:restart, []), do: {:ok, %{emptiesDisk: false}}
  def read(:restart, disk: :empty), do: {:ok, %{emptiesDisk: true}}

  def read(:restart, other),
    do: refuse("`restart` takes a node or a list of nodes, and the option `disk: :empty`", other)

  defp traffic(_step, []), do: {:ok, %{traffic: false}}
  defp traffic(_step, traffic: fills?) when is_boolean(fills?), do: {:ok, %{traffic: fills?}}
  defp traffic(step, other), do: refuse("`#{step}` has the option `traffic: true`", other)

  defp noticed([], default), do: {:ok, default}
  defp noticed([noticed: noticed], _default), do: {:ok, noticed}
  defp noticed([silent: silent?], _default) when is_boolean(silent?), do: {:ok, not silent?}
  defp noticed(other, _), do: refuse("`cut` has the options `noticed:` and `traffic:`", other)

  defp refuse(usage, given), do: {:error, "#{usage}, not #{Text.shorten(inspect(given))}."}
end
