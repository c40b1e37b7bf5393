# Fails with: both calls succeed
defmodule Proofs.Lock do
  def acquire(name, token) do
    case Redix.command(:redis, ["GET", "lock:#{name}"]) do
      {:ok, nil} -> Redix.command(:redis, ["SET", "lock:#{name}", token, "PX", 600_000])
      {:ok, _holder} -> {:error, :locked}
    end
  end
end
