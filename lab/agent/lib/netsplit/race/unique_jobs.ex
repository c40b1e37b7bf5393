defmodule Netsplit.Race.UniqueJobs do
  @moduledoc """
  Makes Oban take the advisory lock of a unique job, as it does in production. It skips the lock
  in its testing modes, where two calls could then both insert the job.
  """

  alias Netsplit.Patch

  @engine Oban.Engines.Basic

  @doc "Patches Oban to take the lock. Returns false if this Oban version cannot be patched."
  @spec enable_lock(map) :: boolean
  def enable_lock(_) do
    if Patch.exists?(Oban),
      do: Patch.wrap(@engine, [acquire_lock: 2, acquire_lock: 3], {__MODULE__, :acquire_lock})

    true
  rescue
    _ -> false
  end

  @doc false
  @spec acquire_lock(atom, list, function) :: term
  def acquire_lock(_name, [%{testing: _} = conf | rest], original),
    do: apply(original, [%{conf | testing: :disabled} | rest])

  def acquire_lock(_name, arguments, original), do: apply(original, arguments)
end
