defmodule Netsplit.Secrets do
  @moduledoc "Tells the CLI what the configuration has loaded, so that it can mask the secrets."

  @doc "Runs `load`, and reports also if it raises: the error may quote a secret."
  @spec report_after((() -> result)) :: result when result: term
  def report_after(load) do
    load.()
  after
    report()
  end

  @spec report() :: :ok
  def report do
    # `Application.get_all_env/1` would miss an application that is configured, but not loaded.
    configured =
      for [key, value] <- :ets.match(:ac_tab, {{:env, :_, :"$1"}, :"$2"}),
          pair <- strings({key, value}, ""),
          do: pair

    settings = %{variables: System.get_env(), configured: configured}
    Netsplit.Control.emit(:configuration_loaded, settings)
  end

  defp strings(text, name) when is_binary(text) and byte_size(text) <= 65_536,
    do: if(String.valid?(text), do: [{name, text}], else: [])

  defp strings({key, value}, name) when is_atom(key), do: strings(value, join(name, "#{key}"))

  defp strings({key, value}, name) when is_binary(key),
    do: strings(key, name) ++ strings(value, join(name, key))

  defp strings([head | tail], name), do: strings(head, name) ++ strings(tail, name)
  defp strings(tuple, name) when is_tuple(tuple), do: strings(Tuple.to_list(tuple), name)
  defp strings(map, name) when is_map(map), do: strings(Map.to_list(map), name)
  defp strings(_, _), do: []

  # The settings of a module such as `Shop.Token` are not all secrets.
  defp join(name, "Elixir." <> _), do: name
  defp join(name, key), do: "#{name}_#{String.replace(key, "-", "_")}"
end
