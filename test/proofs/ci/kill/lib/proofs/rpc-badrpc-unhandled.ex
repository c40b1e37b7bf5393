# Fails with: "rpc-badrpc-unhandled" does not become true … :badrpc
defmodule Proofs.Versions do
  def of(node) do
    case :rpc.call(node, :application, :get_key, [:proofs, :vsn], 5_000) do
      {:ok, version} -> {:ok, to_string(version)}
      :undefined -> {:error, :not_loaded}
    end
  end
end
