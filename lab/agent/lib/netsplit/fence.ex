defmodule Netsplit.Fence do
  @moduledoc """
  Decides what this node may reach outside itself. `lab/nodes/fence.ts` describes the requests.

  Until `close/1` the boot is plain: it may reach this machine, and that is counted. Afterwards only
  another boot may, and only as often. `Netsplit.Fence.Gates` leads every process here.
  """

  alias Netsplit.Control
  alias Netsplit.Fence.{Disk, Gates, Network}

  @typedoc "What a process tries, as in `connect to 127.0.0.1:6379` or `run /bin/sh`."
  @type target :: String.t()
  @type needs :: %{target => pos_integer}

  # Clients connect after their `init/1` has returned.
  @boot_tail 1_000
  @handshake 300

  @spec install(%{
          writable: [Path.t()],
          journal: Path.t(),
          needs: needs | nil,
          passed: [target],
          isMadeUp: boolean
        }) ::
          nil
  def install(%{needs: needs, passed: passed} = options) do
    :ok = :proc_lib.start(__MODULE__, :own_tables, [options])
    for target <- passed, do: put({:permitted, target}, true)
    put(:needs, needs)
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

  @doc "Ends the plain boot."
  @spec close(%{needs: needs}) :: nil
  def close(%{needs: needs}) do
    put(:needs, needs)
    put(:boot_ends, now())
    nil
  end

  @doc "Runs the start of the application. It does nothing else on a node without a fence."
  @spec boot((() -> result)) :: result when result: term
  def boot(start) do
    if installed?() do
      # Its download would meet the fence some seconds after each boot.
      Application.put_env(:tzdata, :autoupdate, :disabled, persistent: true)
      begin_boot()

      try do
        start.()
      after
        put(:boot_ends, now() + @boot_tail)
      end
    else
      start.()
    end
  end

  defp begin_boot do
    :ets.match_delete(__MODULE__, {{:used, :_}, :_})
    put(:boot_ends, :infinity)
  end

  @doc "Whether no call can be running: the boot is plain, or the application is starting."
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

  @doc "Lets the calling process, which is the lab's, reach anything."
  @spec exempt_process() :: term
  def exempt_process, do: Process.put(__MODULE__, :exempt)

  @doc "`:boot` if only a boot may reach the target. A refusal is reported."
  @spec admit(target, boolean) :: :permitted | :boot | :refused
  def admit(target, local?) do
    needs = get(:needs)

    cond do
      Process.get(__MODULE__) == :exempt or passes?(target) ->
        :permitted

      needs == nil and local? ->
        need(target, count({:used, target}))
        :boot

      needs != nil and booting?() and count({:used, target}) <= Map.get(needs, target, 0) ->
        :boot

      true ->
        meet(target)
    end
  end

  @doc "Whether the target is the lab's own, or that of a function which `--explore-with` names."
  @spec passes?(target) :: boolean
  def passes?(target) do
    passing? = get(:trial) == :passing and not booting?()
    if passing?, do: Control.emit(:fence_passed, target)
    passing? or get({:permitted, target}) == true
  end

  @spec meet(target) :: :refused
  def meet(target) do
    if get(:trial) == :idle, do: put({:background, target}, true)

    unless get({:background, target}) || get(:needs) == nil,
      do: :ets.insert_new(__MODULE__, {:met, target})

    Control.emit(:fence_met, %{target: target, isBoot: starting?()})
    :refused
  end

  @doc "Notes a socket that a boot has connected, or the port of a program that it has started."
  @spec opened(term, target) :: true
  def opened(socket, target), do: put({:socket, socket}, target)

  @doc """
  Where all calls are made up, a boot's connection carries data only if it did in the plain boot.
  During a rehearsed call it does only if the idle application uses it too.
  """
  @spec may_send?(term) :: boolean
  def may_send?(socket) do
    target = get({:socket, socket})

    cond do
      target == nil or not get(:made_up?) ->
        true

      get(:needs) == nil ->
        count({:used, target}) > 1 or need(target, 1) == :ok

      get(:trial) == :idle and get(:called?) == nil ->
        put({:busy, target}, true)

      get({:busy, target}) ->
        true

      is_map_key(get(:needs), target) and (get(:trial) == nil or booting?()) ->
        count({:used, target}) > 0

      true ->
        passes?(target) or meet(target) != :refused
    end
  end

  defp need(target, count), do: Control.emit(:fence_needed, %{target: target, count: count})

  @doc """
  Sets what a rehearsal does next on this node. What meets the fence while it is `:idle` is no
  call's doing, and while it is `:passing` the fence is open.
  """
  @spec rehearse(:idle | :fenced | :passing) :: true
  def rehearse(trial) do
    if needs?() and not starting?(), do: await_boot()
    unless starting?(), do: put(:boot_ends, now())
    if trial != :idle, do: put(:called?, true)
    put(:trial, trial)
  end

  # A call must not be taken for a part of the boot, nor a client's handshake for a part of a call.
  defp await_boot do
    cond do
      not booting?() ->
        :ok

      Enum.all?(get(:needs), fn {target, count} -> (get({:used, target}) || 0) >= count end) ->
        Process.sleep(@handshake)

      true ->
        with :ok <- Process.sleep(20), do: await_boot()
    end
  end

  @doc "Whether the plain boot reached anything."
  @spec needs?() :: boolean
  def needs?, do: get(:needs) not in [nil, %{}]

  @doc "The first target that was refused since this was last asked."
  @spec take_met() :: target | nil
  def take_met,
    do: with([{_, target}] <- :ets.take(__MODULE__, :met), do: target, else: (_ -> nil))

  defp installed?, do: :ets.whereis(__MODULE__) != :undefined
  defp now, do: :erlang.monotonic_time(:millisecond)
  defp count(key), do: :ets.update_counter(__MODULE__, key, 1, {key, 0})
  defp put(key, value), do: :ets.insert(__MODULE__, {key, value})

  defp get(key),
    do: with([{_, value}] <- :ets.lookup(__MODULE__, key), do: value, else: (_ -> nil))
end
