defmodule Netsplit.Job do
  @moduledoc "What the lab knows of Oban's workers and jobs."

  # Also what a job has that a test builds without its worker.
  @default_attempts 20

  @doc "Whether a module with these exports is a worker."
  @spec worker?(keyword(arity)) :: boolean
  def worker?(exports), do: {:perform, 1} in exports and {:__opts__, 0} in exports

  @doc "Whether Oban runs the job again if this attempt is not acknowledged."
  @spec retried?(module, map) :: boolean
  def retried?(worker, %{attempt: attempt, max_attempts: most}) do
    options =
      if Code.ensure_loaded?(worker) and function_exported?(worker, :__opts__, 0),
        do: worker.__opts__(),
        else: []

    most = if most == @default_attempts, do: options[:max_attempts] || most, else: most
    max(attempt, 1) < most
  end
end
