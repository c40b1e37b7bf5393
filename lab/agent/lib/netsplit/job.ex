defmodule Netsplit.Job do
  @moduledoc "Detects whether a call runs an Oban job, and whether Oban would retry that job."

  # Oban's default `max_attempts`. A job struct built in a test has this value even if its worker
  # sets another, so the worker's option then takes precedence.
  @default_max_attempts 20

  @doc "Returns whether a failed job would be retried, or `nil` if the call is not a `perform/1`."
  @spec retry_status({module, atom}, list) :: :retried | :last | nil
  def retry_status({worker, :perform}, [%{__struct__: Oban.Job} = job]),
    do: if(max(job.attempt, 1) < max_attempts(worker, job), do: :retried, else: :last)

  def retry_status(_function, _arguments), do: nil

  defp max_attempts(worker, %{max_attempts: @default_max_attempts}) do
    if Code.ensure_loaded?(worker) and function_exported?(worker, :__opts__, 0),
      do: Keyword.get(worker.__opts__(), :max_attempts, @default_max_attempts),
      else: @default_max_attempts
  end

  defp max_attempts(_worker, job), do: job.max_attempts
end
