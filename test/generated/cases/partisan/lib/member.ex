defmodule Shop.Member do
  @moduledoc "What the test runs on each node."

  @doc "Boots with the production settings, and asks only the test's DNS server."
  @spec boot(map, :inet.port_number()) :: true
  def boot(env, dns_port) do
    Logger.configure(level: :error)
    System.put_env(env)
    :ok = :inet_db.res_option(:resolv_conf, ~c"")
    :ok = :inet_db.res_option(:nameservers, [{{127, 0, 0, 1}, dns_port}])
    Application.put_all_env(Config.Reader.read!("config/runtime.exs", env: :prod))
    {:ok, _started} = Application.ensure_all_started(:shop)
    Process.register(spawn(fn -> Process.sleep(:infinity) end), Shop.Listener)
  end

  @spec received() :: [term]
  def received, do: Shop.Listener |> Process.whereis() |> Process.info(:messages) |> elem(1)
end
