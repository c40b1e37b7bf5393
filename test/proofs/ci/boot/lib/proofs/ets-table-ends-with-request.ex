# Fails with: "ets-table-ends-with-request" does not become true
defmodule Proofs.Attempts do
  def count(ip) do
    ensure_table()
    :ets.update_counter(:attempts, ip, 1, {ip, 0})
  end

  def ensure_table do
    if :ets.whereis(:attempts) == :undefined do
      :ets.new(:attempts, [:named_table, :public])
    end
  end
end

defmodule ProofsWeb.LoginController do
  def create(conn, _params), do: Map.put(conn, :attempts, Proofs.Attempts.count(conn.remote_ip))
end
