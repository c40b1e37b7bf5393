defmodule Netsplit.Race do
  @moduledoc "Prepares a node for `netsplit race`, and for each of its schedules."

  @compile {:no_warn_undefined, Netsplit.Replay}

  alias Netsplit.Race.{
    Hooks,
    Pause,
    Probe,
    Program,
    Schedulers,
    SessionLocks,
    Settings,
    Supervisors
  }

  alias Netsplit.Replay.Times

  @spec init(map) :: nil
  def init(_) do
    Probe.start()
    Program.start()
    Schedulers.serialize_preloads()
    Settings.install()
    nil
  end

  @doc """
  Ends the last schedule. Returns whether it changed state in memory, which only a restart resets,
  and whether the Repos are unusable: a call has crashed their supervisor, or left a lock in a pool.
  """
  @spec clean(map) :: %{dirty: boolean, down: boolean}
  def clean(_) do
    locked? = SessionLocks.left() != []
    Pause.begin(nil)
    Program.kill_leftovers()
    Hooks.undo()
    Supervisors.expire_restarts()
    dirty? = Pause.get(:dirty, false)
    Pause.put(:dirty, false)
    missing? = Netsplit.TestHelper.missing?(Netsplit.Database.Guard.repos())
    %{dirty: dirty?, down: locked? or missing?}
  end

  @spec begin(%{
          run: integer,
          local_pauses: boolean,
          has_effects: boolean,
          by_line: boolean,
          settings: [integer]
        }) ::
          nil
  def begin(%{run: run, local_pauses: local_pauses?, has_effects: effects?} = options) do
    Pause.begin(run)
    Pause.put_in_run(:local_pauses, local_pauses?)
    Pause.put_in_run(:has_effects, effects?)
    Pause.put_in_run(:seeds_by_line, options.by_line)
    if local_pauses?, do: Pause.put_in_run(:settings, options.settings)
    Program.find_leaders()
    nil
  end

  @doc "Restores the code and the application environment that a recorded test had."
  @spec restore(%{code: Path.t() | nil, environment: Path.t() | nil, times: [Times.move()]}) ::
          nil
  def restore(%{code: code, environment: environment, times: times}) do
    if code do
      Code.append_path(code)
      Netsplit.Fake.restore(Path.join(code, "fakes"))
    end

    if environment do
      changes = :erlang.binary_to_term(File.read!(environment))
      Netsplit.Replay.put_environment(Times.move(changes, times))
    end

    nil
  end
end
