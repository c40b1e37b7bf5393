# Fails with: one of two updates is lost
defmodule Proofs.Hits do
  use Agent

  def start_link(_), do: Agent.start_link(fn -> :ets.new(:hits, [:named_table, :public]) end)
  def all, do: Enum.sort(:ets.tab2list(:hits))

  def hit(ip) do
    hits =
      case :ets.lookup(:hits, ip) do
        [{^ip, n}] -> n
        [] -> 0
      end

    :ets.insert(:hits, {ip, hits + 1})
    if hits < 2, do: :allow, else: :deny
  end
end
