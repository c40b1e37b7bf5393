defmodule Shop.Deploy do
  @moduledoc "Loads another release of the machine, and restarts this node's member from its log."

  @external_resource "lib/shop/raft.ex"
  @current File.read!("lib/shop/raft.ex")
  @unversioned File.read!("priv/unversioned.exs")

  def run(release) do
    :ra.stop_server(:default, {:my_cluster, node()})
    Code.put_compiler_option(:ignore_module_conflict, true)
    Code.compile_string(source(release))
    :ignore = Shop.Raft.start()
  end

  defp source(:unversioned), do: @unversioned
  defp source(:current), do: hd(Regex.run(~r/defmodule Shop.Raft.Machine.*/s, @current))

  defp source(:edited) do
    clauses = """
    def fetch!(key, state), do: Map.fetch!(state.data, key)
    def double(data, key), do: {Map.update!(data, key, &(&1 * 2)), :ok}
    defp handle_command({:double, nil}, _data), do: {:error, :no_key}
    defp handle_command({:double, key}, data), do: double(data, key)
    defp handle_command(:unlisted, _data), do: {%{}, :ok}
    """

    source(:current)
    |> String.replace(":final_replies]", ":final_replies, {:double, 2}]")
    |> String.replace("defp handle_command({:put", &(clauses <> &1))
  end
end
