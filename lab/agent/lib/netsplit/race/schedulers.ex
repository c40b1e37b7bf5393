defmodule Netsplit.Race.Schedulers do
  @moduledoc """
  Keeps schedules repeatable on a node with several schedulers.

  The application sizes its pools by the schedulers that are online. But only one may run processes:
  the order of woken processes, and the counts of `Netsplit.Race.Probe`, depend on a single run queue.
  """

  alias Netsplit.Rewrite

  # Hashes 0 and 1 in this range also differ in any range that is a multiple of 2, 3 or 5.
  @hash_range 60

  @doc "Moves all processes to one scheduler, for as long as the caller lives."
  @spec use_one() :: term
  def use_one, do: :erlang.system_flag(:multi_scheduling, :block_normal)

  @doc """
  Makes Ecto run one preload at a time. Parallel ones only read, but would multiply the schedules,
  and reach their pauses in an order that depends on the database.
  """
  @spec serialize_preloads() :: term
  def serialize_preloads do
    with {module, beam, path} <- :code.get_object_code(Ecto.Repo.Preloader) do
      code = Rewrite.relink(beam, %{{Task, :async_stream, 3} => {__MODULE__, :serial_stream}})
      {:module, _} = :code.load_binary(module, path, code)
    end
  end

  @spec serial_stream(Enumerable.t(), (term -> term), keyword) :: Enumerable.t()
  def serial_stream(items, fun, options),
    do: Task.async_stream(items, fun, Keyword.put(options, :max_concurrency, 1))

  @doc """
  Spawns `fun` with a pid of the given hash. A pool that routes by `self()` then gives the two calls
  different workers in every schedule, rather than by chance.
  """
  @spec spawn_with_hash(0 | 1, (() -> term)) :: pid
  def spawn_with_hash(hash, fun) do
    pid = spawn(fn -> receive do: ({__MODULE__, work} -> work.()) end)

    if :erlang.phash2(pid, @hash_range) == hash do
      send(pid, {__MODULE__, fun})
      pid
    else
      Process.exit(pid, :kill)
      spawn_with_hash(hash, fun)
    end
  end
end
