defmodule Netsplit.Race.Retry do
  @moduledoc """
  Makes call `b` a retry of call `a`: a request reloads its rows, and a job gets the next attempt
  number. Outside retry runs, only records which calls are jobs.
  """

  alias Netsplit.{Job, Patch, Replay}
  alias Netsplit.Race.Pause

  @doc "Adjusts the job argument of `perform/1` for a retry. Returns other arguments unchanged."
  @spec adjust_job_argument(mfa, term) :: term
  def adjust_job_argument({worker, :perform, 1}, %{__struct__: Oban.Job} = job),
    do: prepare_job_attempt(worker, job)

  def adjust_job_argument(_function, value), do: value

  @doc """
  Wraps `Oban.Testing.perform_job`, if possible, so that jobs run through it are recognised.
  """
  @spec watch_jobs(map) :: nil
  def watch_jobs(_) do
    if Code.ensure_loaded?(Oban.Testing) and not Patch.wrapped?(Oban.Testing) do
      # Since Oban 2.19, `perform_job/3` builds the job and calls `perform_job/2`.
      arity = if function_exported?(Oban.Testing, :perform_job, 2), do: 2, else: 3
      Patch.wrap(Oban.Testing, [perform_job: arity], {__MODULE__, :perform_job})
    end

    nil
  rescue
    _ -> nil
  end

  @doc false
  @spec perform_job(atom, list, function) :: term
  def perform_job(_name, [%{__struct__: Oban.Job} = job, options], original),
    do: original.(prepare_job_attempt(Module.concat([job.worker]), job), options)

  def perform_job(_name, [worker, args, options], original) when is_atom(worker) do
    given = Map.new(Keyword.take(options, [:attempt, :max_attempts]))
    job = prepare_job_attempt(worker, Map.merge(struct(Oban.Job, attempt: 1), given))
    original.(worker, args, Keyword.put(options, :attempt, job.attempt))
  end

  def perform_job(_name, arguments, original), do: apply(original, arguments)

  defp prepare_job_attempt(worker, job) do
    side = Pause.side()
    Pause.put_in_run({:job, side}, Job.retry_status({worker, :perform}, [job]))

    case Pause.get_in_run(:retry) do
      nil ->
        job

      calls ->
        # A job that a test builds lacks the id and the attempt that it has in production.
        earlier = if side == :b and "a" in calls, do: 1, else: 0
        %{job | id: job.id || 1, attempt: max(job.attempt, 1) + earlier}
    end
  end

  @doc "In a retry run, reloads the columns of the Ecto structs in a setup variable."
  @spec reloaded(value) :: value when value: term
  def reloaded(value),
    do: if(Pause.get_in_run(:retry), do: Replay.map_structs(value, &reload/1), else: value)

  defp reload(%{__meta__: %{state: :loaded}} = struct),
    do: Enum.find_value(Pause.get(:repos, []), struct, &reload(struct, &1))

  defp reload(struct), do: struct

  defp reload(%schema{__meta__: %{prefix: prefix}} = struct, repo) do
    key = for field <- schema.__schema__(:primary_key), do: {field, Map.fetch!(struct, field)}
    stored = key != [] && repo.get_by(schema, key, if(prefix, do: [prefix: prefix], else: []))
    stored && Map.merge(struct, Map.take(stored, schema.__schema__(:query_fields)))
  rescue
    # The table is another Repo's, or the Repo requires an option.
    _ -> nil
  end
end
