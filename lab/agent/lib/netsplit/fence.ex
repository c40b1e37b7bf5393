defmodule Netsplit.Fence do
  @moduledoc """
  Decides what this VM may access outside itself. `lab/nodes/fence.ts` describes the requests.

  `install/1` sets up the default fence: `Netsplit.Fence.Gates` intercepts the accesses,
  `Netsplit.Fence.Hosts` decides on connections, and `Netsplit.Fence.Disk` diverts writes.

  `restrict/1` adds the strict fence, which judges what the default one lets through. The first
  boot, until `close/1`, may access all of that, and its accesses are counted as `needs`.
  Afterwards only a boot may repeat them, up to those counts.
  """

  alias Netsplit.Control
  alias Netsplit.Fence.{Caller, Certificates, Disk, Gates, Hosts, Listeners, Network, Programs}
  alias Netsplit.Fence.Proxy

  @typedoc "An attempted access, such as `connect to 127.0.0.1:6379` or `run /bin/sh`."
  @type target :: String.t()
  @type needs :: %{target => pos_integer}
  @type settings :: %{
          writable: [Path.t()],
          outside: Path.t(),
          temporary: Path.t(),
          listeners: Path.t(),
          allowed: [Hosts.pattern()],
          ignored: [Hosts.pattern()],
          isMachineOpen: boolean
        }

  # A boot lasts this long past the application's start, since clients connect after `init/1`.
  @boot_grace_ms 1_000
  @handshake_ms 300

  @spec install(settings) :: nil
  def install(settings) do
    :ok = :proc_lib.start(__MODULE__, :own_tables, [settings])
    System.put_env("TMPDIR", settings.temporary)
    disable_downloads()
    begin_boot()
    Programs.install()
    Gates.install()
    nil
  end

  @doc false
  @spec own_tables(settings) :: no_return
  def own_tables(settings) do
    :ets.new(__MODULE__, [:named_table, :public, read_concurrency: true])
    Disk.start(settings)
    Hosts.start(settings)
    Listeners.start(settings.listeners)
    Proxy.start()
    :proc_lib.init_ack(:ok)
    Process.sleep(:infinity)
  end

  @spec restrict(%{needs: needs | nil, passed: [target], isMadeUp: boolean}) :: nil
  def restrict(%{needs: needs, passed: passed, isMadeUp: made_up?}) do
    Certificates.load()
    for target <- passed, do: put({:passed, target}, true)
    put(:needs, needs)
    put(:made_up?, made_up?)
    put(:strict?, true)
    nil
  end

  @spec strict?() :: boolean
  def strict?, do: get(:strict?) == true

  @doc "Ends the first boot. A strict fence limits later boots to the accesses in `needs`."
  @spec close(%{needs: needs}) :: nil
  def close(%{needs: needs}) do
    put(:needs, needs)
    put(:boot_ends, now())
    nil
  end

  @doc "Runs `start` with the access that a boot is allowed. Without a fence, just runs it."
  @spec boot((() -> result)) :: result when result: term
  def boot(start) do
    if installed?() do
      disable_downloads()
      if strict?(), do: Certificates.prefer_configured()
      begin_boot()

      try do
        start.()
      after
        put(:boot_ends, now() + @boot_grace_ms)
      end
    else
      start.()
    end
  end

  # Otherwise tzdata's download would be blocked and reported a few seconds after each boot.
  defp disable_downloads,
    do: Application.put_env(:tzdata, :autoupdate, :disabled, persistent: true)

  defp begin_boot do
    :ets.match_delete(__MODULE__, {{:used, :_}, :_})
    put(:boot_ends, :infinity)
  end

  @doc """
  Whether the application is starting, or a strict fence is not closed yet. No workload call runs
  then.
  """
  @spec starting?() :: boolean
  def starting?, do: (strict?() and get(:needs) == nil) or get(:boot_ends) == :infinity

  defp booting?, do: get(:needs) == nil or now() < get(:boot_ends)

  @doc "Lets every process connect to these servers of the lab. A Unix socket has port 0."
  @spec permit([%{host: String.t(), port: non_neg_integer}]) :: :ok
  def permit(servers) do
    if installed?() do
      for %{host: host} <- servers, do: put({:passed, "look up #{host}"}, true)

      for address <- Enum.flat_map(servers, &Network.addresses/1),
          do: put({:server, address}, true)
    end

    :ok
  end

  @spec server?(term) :: boolean
  def server?(address), do: get({:server, address}) == true

  @doc "Lets the calling process access this machine. For the lab's own processes."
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
  The strict fence's decision on an access. `:boot` means allowed only as part of a boot. A refusal
  is reported as by `block/2`.
  """
  @spec admit(target, map) :: :permitted | :boot | :refused
  def admit(target, details \\ %{}) do
    needs = get(:needs)

    cond do
      not strict?() or exempt?() or permitted?(target) ->
        :permitted

      needs == nil ->
        report_need(target, increment({:used, target}))
        :boot

      booting?() and increment({:used, target}) <= Map.get(needs, target, 0) ->
        :boot

      true ->
        block(target, details)
    end
  end

  @doc "Whether the strict fence is open for the target, as it is for `--explore-with`."
  @spec permitted?(target) :: boolean
  def permitted?(target) do
    passing? = get(:trial) == :passing and not booting?()
    if passing?, do: Control.emit(:fence_passed, target)
    passing? or get({:passed, target}) == true
  end

  @doc "Reports a blocked access, with `details` of `BlockedAccess` in `lab/history/fence.ts`."
  @spec block(target, map) :: :refused
  def block(target, details \\ %{}) do
    if get(:trial) == :idle, do: put({:background, target}, true)

    unless get({:background, target}) || get(:needs) == nil,
      do: :ets.insert_new(__MODULE__, {:met, target})

    # A harmless access is reported once, since metrics may be sent thousands of times a second.
    if details[:harmless] == nil or :ets.insert_new(__MODULE__, {{:noted, target}, true}) do
      access = Map.merge(details, %{target: target, isBoot: starting?(), from: Caller.place()})
      Control.emit(:fence_met, Map.reject(access, &(elem(&1, 1) == nil)))
    end

    :refused
  end

  @doc "Records a datagram socket whose destination is blocked."
  @spec mute(term) :: true
  def mute(socket), do: put({:muted, socket}, true)

  @spec muted?(term) :: boolean
  def muted?(socket), do: get({:muted, socket}) == true

  @doc "Records a socket or program port opened during a boot, for `may_send?/1`."
  @spec track_boot_socket(term, target) :: true
  def track_boot_socket(socket, target), do: put({:socket, socket}, target)

  @doc """
  Whether data may be sent on a socket or port. Restricts only those opened during a boot, and
  only if the whole workload is generated. They may send if the idle application did so, or if the
  first boot did and no explored call is being tried. Otherwise the target must be permitted.
  """
  @spec may_send?(term) :: boolean
  def may_send?(socket) do
    target = get({:socket, socket})

    cond do
      target == nil or not get(:made_up?) ->
        true

      get(:needs) == nil ->
        increment({:used, target}) > 1 or report_need(target, 1) == :ok

      get(:trial) == :idle and get(:called?) == nil ->
        put({:busy, target}, true)

      get({:busy, target}) ->
        true

      is_map_key(get(:needs), target) and (get(:trial) == nil or booting?()) ->
        increment({:used, target}) > 0

      true ->
        permitted?(target) or block(target) != :refused
    end
  end

  defp report_need(target, count),
    do: Control.emit(:fence_needed, %{target: target, count: count})

  @doc """
  Sets the mode for the next trial of `--explore`. In `:idle`, blocked accesses count as
  background activity and are not blamed on a call. In `:passing`, the fence is open.
  """
  @spec rehearse(:idle | :fenced | :passing) :: true
  def rehearse(trial) do
    if boot_accessed_outside?() and not starting?(), do: await_boot()
    unless starting?(), do: put(:boot_ends, now())
    if trial != :idle, do: put(:called?, true)
    put(:trial, trial)
  end

  # Waits for the boot's connections and handshakes, so that they are not confused with a call's.
  defp await_boot do
    cond do
      not booting?() ->
        :ok

      Enum.all?(get(:needs), fn {target, count} -> (get({:used, target}) || 0) >= count end) ->
        Process.sleep(@handshake_ms)

      true ->
        with :ok <- Process.sleep(20), do: await_boot()
    end
  end

  @doc "Whether the first boot accessed anything outside the node."
  @spec boot_accessed_outside?() :: boolean
  def boot_accessed_outside?, do: get(:needs) not in [nil, %{}]

  @doc "Returns and clears the first target that was blocked since the last call."
  @spec take_met() :: target | nil
  def take_met,
    do: with([{_, target}] <- :ets.take(__MODULE__, :met), do: target, else: (_ -> nil))

  @spec installed?() :: boolean
  def installed?, do: :ets.whereis(__MODULE__) != :undefined

  defp now, do: :erlang.monotonic_time(:millisecond)
  defp increment(key), do: :ets.update_counter(__MODULE__, key, 1, {key, 0})
  defp put(key, value), do: :ets.insert(__MODULE__, {key, value})

  defp get(key),
    do: with([{_, value}] <- :ets.lookup(__MODULE__, key), do: value, else: (_ -> nil))
end
