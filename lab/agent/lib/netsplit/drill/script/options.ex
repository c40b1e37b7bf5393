defmodule Netsplit.Drill.Script.Options do
  @moduledoc "Checks the options of the steps `cut`, `cut_link` and `restart`."

  alias Netsplit.Drill.Text

  @doc "Returns the fields of the step's command, for a drill file of `version`."
  @spec read(:cut | :cut_link | :restart, term, pos_integer) :: {:ok, map} | {:error, String.t()}
  def read(:cut, options, version) do
    {traffic, others} = Keyword.split(options, [:traffic])

    if traffic != [] and version < 5 do
      {:error, "`cut` with `traffic:` needs `version 5` at the top of the file."}
    else
      with {:ok, fields} <- traffic(:cut, traffic),
           {:ok, noticed} <- noticed(others, not fields.traffic),
           do: {:ok, Map.put(fields, :noticed, noticed)}
    end
  end

  def read(:cut_link, options, _version), do: traffic(:cut_link, options)
  def read(:restart, [], _version), do: {:ok, %{emptiesDisk: false}}
  def read(:restart, [disk: :empty], _version), do: {:ok, %{emptiesDisk: true}}

  def read(:restart, other, _version),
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
