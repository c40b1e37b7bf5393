defmodule MyApp.Thing do
  @moduledoc """
  Runs the work for each key one call at a time, on the node that owns the key.

      MyApp.Thing.run("account-1", {MyApp.Bank, :settle, ["account-1"]})

  This serializes the work but does not guarantee mutual exclusion: in a partition, and while
  nodes join or leave, a key can have two owners. Guard its writes with a version or a unique
  index.

  The work runs in the key's process, outside any transaction of the caller. It may call `run/2`
  for its own key. Take different keys in one order: a cycle, such as a, b, a, times out.
  """

  @doc "Exits if waiting and working take over five seconds together. The work then still runs."
  @spec run(term, {module, atom, list}) :: {:ok, term} | {:error, :unavailable}
  def run(key, {module, function, arguments} = work) do
    # In a nested call, the key's process would wait for itself.
    if key in Registry.keys(__MODULE__.Registry, self()),
      do: {:ok, apply(module, function, arguments)},
      else: __MODULE__.Owner.call(key, {__MODULE__, :work, [work]})
  end

  @doc false
  def work(nil, {module, function, arguments}),
    do: {{:ok, apply(module, function, arguments)}, nil}
end
