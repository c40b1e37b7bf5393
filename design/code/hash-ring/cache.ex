defmodule MyApp.Thing do
  @moduledoc """
  One cached copy of each key in the cluster, on the node that owns the key. On a miss that node
  loads the value once, and other callers wait for it. A caller exits after five seconds.

      MyApp.Thing.get("user-1", :timer.minutes(10), {MyApp.Accounts, :get_user, [1]})

  A copy is dropped after a minute without a request, and when its key moves to another node.
  """

  alias __MODULE__.Owner

  @load_timeout 15_000

  @doc "The value, loaded at most `max_age` milliseconds ago. What `load` raises is raised here, and not cached."
  @spec get(term, non_neg_integer, {module, atom, list}) :: {:ok, term} | {:error, :unavailable}
  def get(key, max_age, load), do: Owner.call(key, {__MODULE__, :read, [max_age, load]})

  @doc "Drops the copy. Call it after the source has changed."
  @spec delete(term) :: :ok | {:error, :unavailable}
  def delete(key), do: Owner.call(key, {__MODULE__, :drop, []})

  @doc false
  def read(copy, max_age, load) do
    fresh? = copy != nil and System.monotonic_time(:millisecond) - copy.at < max_age
    copy = if fresh?, do: copy, else: run(load)
    {{:ok, copy.value}, copy}
  end

  # A load that hangs would block its key for good. The next request starts a new owner.
  defp run({module, function, arguments}) do
    {:ok, timer} = :timer.kill_after(@load_timeout)

    try do
      value = apply(module, function, arguments)
      %{value: value, at: System.monotonic_time(:millisecond)}
    after
      :timer.cancel(timer)
    end
  end

  @doc false
  def drop(_copy), do: {:ok, nil}
end
