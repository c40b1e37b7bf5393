defmodule Netsplit.Fence do
  @moduledoc """
  Decides what this node may access outside itself. `lab/nodes/fence.ts` describes the requests.

  The first boot, until `close/1`, may access this machine, and its accesses are counted as
  `needs`. Afterwards only a boot may repeat them, up to those counts. `Netsplit.Fence.Gates`
  intercepts the accesses.
  """

  alias Netsplit.Control
  alias Netsplit.Fence.{Certificates, Disk, Gates, Network, Suite}

  @typedoc "An attempted access, such as `connect to 127.0.0.1:6379` or `run /bin/sh`."
  @type target :: String.t()
  @type needs :: %{target => pos_integer}

  # A boot lasts this long past the application's start, since clients connect after `init/1`.
  @boot_grace_ms 1_000
  @handshake_ms 300

  @spec install(%{
          writable: [Path.t()],
          journal: Path.t(),
          needs: needs | nil,
          passed: [target],
          isMadeUp: boolean
        }) ::
          nil
  def install(%{needs: needs, passed: passed} = options) do
    Certificates.load()
    :ok = :proc_lib.start(__MODULE__, :own_tables, [options])
    for target <- passed, do: put({:permitted, target}, true)
    put(:needs, needs)
    put(:options, options)
    put(:made_up?, options.isMadeUp)
    begin_boot()
    Gates.install()
    nil
  end

  @doc false
  @spec own_tables(map) :: no_return
  def own_tables(options) do
    :ets.new(__MODULE__, [:named_table, :public, read_concurrency: true])
    Disk.start(options)
    :proc_lib.init_ack(:ok)
    Process.sleep(:infinity)
  end

  @doc "The options for a fence like this one, in a VM whose boot may access nothing."
  @spec closed_options() :: map
  def closed_options do
    permitted = List.flatten(:ets.match(__MODULE__, {{:permitted, :"$1"}, true}))
    %{get(:options) | needs: %{}, passed: permitted}
  end

  @doc "Ends the first boot, and limits later boots to the accesses in `needs`."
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
      # Otherwise tzdata's download would be blocked and reported a few seconds after each boot.
      Application.put_env(:tzdata, :autoupdate, :disabled, persistent: true)
      Certificates.prefer_configured()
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

  defp begin_boot do
    :ets.match_delete(__MODULE__, {{:used, :_}, :_})
    put(:boot_ends, :infinity)
  end

  @doc """
  Whether `close/1` has not been called yet, or the application is starting. No workload call runs
  then.
  """
  @spec starting?() :: boolean
  def starting?, do: get(:needs) == nil or get(:boot_ends) == :infinity

  defp booting?, do: get(:needs) == nil or now() < get(:boot_ends)

  @doc "Lets every process connect to these servers of the lab. A Unix socket has port 0."
  @spec permit([%{host: String.t(), port: non_neg_integer}]) :: :ok
  def permit(servers) do
    if installed?() do
      for %{host: host} <- servers, do: put({:permitted, "look up #{host}"}, true)

      for server <- servers,
          target <- Network.targets(server),
          do: put({:permitted, target}, true)
    end

    :ok
  end

  @doc "Exempts the calling process from the fence. For the lab's own processes."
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

  @doc "Decides on an access, and reports refusals. `:boot` means allowed only as part of a boot."
  @spec admit(target, boolean) :: :permitted | :boot | :refused
  def admit(target, local?) do
    needs = get(:needs)

    cond do
      exempt?() or permitted?(target) ->
        :permitted

      needs == nil and local? ->
        report_need(target, increment({:used, target}))
        :boot

      needs != nil and booting?() and increment({:used, target}) <= Map.get(needs, target, 0) ->
        :boot

      true ->
        block(target)
    end
  end

  @doc "Whether the target is permitted, or a function named by `--explore-with` is being tried."
  @spec permitted?(target) :: boolean
  def permitted?(target) do
    passing? = get(:trial) == :passing and not booting?()
    if passing?, do: Control.emit(:fence_passed, target)
    passing? or get({:permitted, target}) == true
  end

  @spec block(target) :: :refused
  def block(target) do
    if get(:trial) == :idle, do: put({:background, target}, true)

    unless get({:background, target}) || get(:needs) == nil,
      do: :ets.insert_new(__MODULE__, {:met, target})

    if Suite.role() == :peer,
      do: Suite.Channel.ask_tests({:blocked, target}),
      else: Control.emit(:fence_met, %{target: target, isBoot: starting?()})

    :refused
  end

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
