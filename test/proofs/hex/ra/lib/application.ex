defmodule Proofs.Application do
  use Application

  def start(_type, _args) do
    {:ok, _system} = :ra_system.start_default()
    Supervisor.start_link([{Task, &form_on_first_node/0}], strategy: :one_for_one)
  end

  defp form_on_first_node do
    if node() == :"a@127.0.0.1" and not match?({:ok, _, _}, Proofs.Stock.form()) do
      Process.sleep(500)
      form_on_first_node()
    end
  end
end
