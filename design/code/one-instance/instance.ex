defmodule MyApp.Thing do
  @moduledoc """
  Starts its child only on the instance that the deployment designates. The platform restarts that
  instance when it stops. A child that keeps crashing stops it, as in any supervision tree.

      {MyApp.Thing, MyApp.Importer}
  """

  use Supervisor

  def start_link(child), do: Supervisor.start_link(__MODULE__, child, name: __MODULE__)

  @impl true
  def init(child) do
    named? = Application.get_env(:my_app, __MODULE__, []) |> Keyword.get(:run, false)
    Supervisor.init(if(named?, do: [child], else: []), strategy: :one_for_one)
  end
end
