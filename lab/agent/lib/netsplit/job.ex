defmodule Netsplit.Job do
  @moduledoc "Tells whether a call runs a job of Oban, and whether Oban would run that again."

  # Oban's default. A job that a test builds without its worker has it too, so check the worker.
  @default_attempts 20

  @doc "Returns whether a failed job would be retried, or `nil` if the call is not a `perform/1`."
  @spec attempt({module, atom}, list) :: :retried | :last | nil
  def attempt({worker, :perform}, [%{__struct__: Oban.Job} = job]),
    do: if(max(job.attempt, 1) < max_attempts(worker, job), do: :retried, else: :last)

  def attempt(_function, _arguments), do: nil

  defp max_attempts(worker, %{max_attempts: @default_attempts}) do
    if Code.ensure_loaded?(worker) and function_exported?(worker, :__opts__, 0),
      do: Keyword.get(worker.__opts__(), :max_attempts, @default_attempts),
      else: @default_attempts
  end

  defp max_attempts(_worker, job), do: job.max_attempts
end
