defmodule Netsplit.LocalNode.Watchers do
  @moduledoc """
  Lets one node run the endpoints' asset watchers, because they share files and may have a fixed
  port. The extension chooses that node, and another when it stops.
  """

  @compile {:no_warn_undefined, Phoenix.Endpoint.Watcher}

  @doc "Makes each watcher wait for its turn. The keys stay, because templates may look for them."
  @spec on_standby(keyword) :: keyword
  def on_standby(watchers) do
    # In an old Phoenix, a watcher cannot be a function, so only node a keeps them.
    if Code.ensure_loaded?(Phoenix.Endpoint.Watcher) and
         function_exported?(Phoenix.Endpoint.Watcher, :watch, 2),
       do: for({key, command} <- watchers, do: {key, {__MODULE__, :run, [key, command]}}),
       else: if(String.starts_with?("#{node()}", "a@"), do: watchers, else: [])
  end

  @spec allow(boolean) :: :ok
  def allow(allowed?), do: :persistent_term.put(__MODULE__, allowed?)

  @spec run(atom | String.t(), list | {module, atom, list}) :: term
  def run(key, command) do
    if :persistent_term.get(__MODULE__, false) do
      Phoenix.Endpoint.Watcher.watch("#{key}", command)
    else
      Process.sleep(200)
      run(key, command)
    end
  end
end
