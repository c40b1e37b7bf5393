defmodule Netsplit.Fence do
  @moduledoc """
  Keeps this VM from hosts, programs and outside files that the user has not allowed.
  `lab/nodes/fence.ts` describes the requests.

  `Netsplit.Fence.Gates` intercepts each access, and hands it to `Network`, `Programs` or `Disk`.
  They `block/2` what is not allowed, and ask `admit/3` about the rest, which only
  `Netsplit.Fence.Strict` can still refuse.
  """

  alias Netsplit.Control
  alias Netsplit.Fence.{Caller, Decision, Disk, Gates, Hosts, Listeners, Origin, Phase}
  alias Netsplit.Fence.{Programs, Sockets, Strict}

  @typedoc "An attempted access, such as `connect to 127.0.0.1:6379` or `run /bin/sh`."
  @type target :: String.t()
  @type settings :: %{
          writable: [Path.t()],
          temporary: Path.t(),
          listeners: Path.t(),
          allowed: [Hosts.pattern()],
          ignored: [Hosts.pattern()],
          programs: [String.t()],
          folders: [Path.t()],
          isMachineOpen: boolean
        }

  @raised :netsplit_fence_raised

  @doc "Raises the fence, also after `lower/0`."
  @spec install(settings) :: nil
  def install(settings) do
    :persistent_term.put(__MODULE__, settings)
    Disk.start(settings)
    Listeners.start(settings.listeners)

    unless installed?() do
      :ok = :proc_lib.start(__MODULE__, :own_tables, [])
      Programs.install()
      Gates.install()
    end

    Hosts.unset_proxies()
    System.put_env("TMPDIR", settings.temporary)
    disable_downloads()
    :persistent_term.put(@raised, true)
    nil
  end

  @doc "Lets everything through until the next `install/1`."
  @spec lower() :: :ok
  def lower, do: :persistent_term.put(@raised, false)

  @spec raised?() :: boolean
  def raised?, do: :persistent_term.get(@raised, false)

  @doc false
  @spec own_tables() :: no_return
  def own_tables do
    :ets.new(__MODULE__, [:named_table, :public])
    Enum.each([Phase, Strict, Sockets, Hosts], & &1.start())
    :proc_lib.init_ack(:ok)
    Process.sleep(:infinity)
  end

  @spec settings() :: settings
  def settings, do: :persistent_term.get(__MODULE__)

  @spec installed?() :: boolean
  def installed?, do: :ets.whereis(__MODULE__) != :undefined

  @doc "Runs `start` with the access that a boot is allowed. Without a fence, just runs it."
  @spec boot((() -> result)) :: result when result: term
  def boot(start) do
    if installed?() do
      disable_downloads()
      Strict.reset_counts()
      Phase.boot(start)
    else
      start.()
    end
  end

  # Otherwise tzdata's download would be blocked and reported a few seconds after each boot.
  defp disable_downloads,
    do: Application.put_env(:tzdata, :autoupdate, :disabled, persistent: true)

  @doc "Lets every process connect to these servers of the lab. A Unix socket has port 0."
  @spec permit([%{host: String.t(), port: non_neg_integer}]) :: :ok
  def permit(servers) do
    if installed?() do
      for %{host: host} <- servers, do: Strict.pass("look up #{host}")
      Enum.each(servers, &Sockets.add_server/1)
    end

    :ok
  end

  @doc "Lets the calling process connect to this machine. For the lab's own processes."
  @spec exempt_process() :: term
  def exempt_process, do: Process.put(__MODULE__, :exempt)

  @doc "Exempts the calling process while it runs `access`."
  @spec exempt((() -> result)) :: result when result: term
  def exempt(access) do
    before = exempt_process()

    try do
      access.()
    after
      if before == nil, do: Process.delete(__MODULE__)
    end
  end

  @spec exempt?() :: boolean
  def exempt?, do: Process.get(__MODULE__) == :exempt

  @doc """
  Asks the strict fence about an allowed access. `:boot` means only as part of a boot. A refusal is
  reported as by `block/2`.
  """
  @spec admit(Decision.access(), target, map) :: :permitted | :boot | :refused
  def admit(access, target, details \\ %{}) do
    if Strict.on?() and not exempt?() do
      with :refused <- Origin.call(Strict, :judge, [access, target]), do: block(target, details)
    else
      :permitted
    end
  end

  @doc "Reports a blocked access, with `details` of `BlockedAccess` in `lab/history/fence.ts`."
  @spec block(target, map) :: :refused
  def block(target, details \\ %{}) do
    Origin.call(Strict, :note_blocked, [target])

    # A harmless access is reported once, since metrics may be sent thousands of times a second.
    if details[:harmless] == nil or first?({:blocked, target}) do
      boot? = Origin.call(Phase, :starting?, [])
      access = Map.merge(details, %{target: target, isBoot: boot?, from: Caller.place()})
      Control.emit(:fence_met, Map.reject(access, &(elem(&1, 1) == nil)))
    end

    :refused
  end

  @doc "Whether this is the VM's first call with that key."
  @spec first?(term) :: boolean
  def first?(key), do: :ets.insert_new(__MODULE__, {key})
end
