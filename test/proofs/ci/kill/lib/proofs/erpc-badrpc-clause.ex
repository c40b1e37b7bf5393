# Fails with: "erpc-badrpc-clause" does not become true … :noconnection
defmodule Proofs.Load do
  def of(node) do
    case :erpc.call(node, :erlang, :system_info, [:process_count], 5_000) do
      {:badrpc, reason} -> {:error, reason}
      count -> {:ok, count}
    end
  end
end
