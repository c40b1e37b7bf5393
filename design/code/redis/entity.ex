defmodule MyApp.Thing do
  @moduledoc """
  One process per id, on the node that has claimed it in Redis. Every change is saved before the
  reply, and only while the claim is held. A Redis failover can lose the last saves and claims.

      MyApp.Thing.call("lobby-1", {:put, "colour", "red"})

  `{:error, {:owned_by, node}}` names the owner, as a string: send the request there. After a crash of
  a VM, its claims last up to 15 seconds: if the name is this node's own, try again later.
  `{:error, :lost}` means that the claim ran out, and the request changed nothing.

  Use strings in the data: a node cannot load an atom that its running code does not have.
  An id is a string, integer or atom. An idle process stays until you stop it.
  """

  use GenServer, restart: :temporary

  alias MyApp.Thing.Key

  @expiry 15_000
  # An earlier claim of this VM is void: its process is no longer in the registry.
  @claim """
  local free = (redis.call('GET', KEYS[1]) or ARGV[2]):find(ARGV[2], 1, true) == 1
  if free then redis.call('SET', KEYS[1], ARGV[1], 'PX', #{@expiry}) end
  return redis.call('MGET', KEYS[1], KEYS[2])
  """
  @mine "if redis.call('GET', KEYS[1]) ~= ARGV[1] then return 0 end "
  @save @mine <> "redis.call('SET', KEYS[2], ARGV[2]) return 1"
  @expire @mine <> "return redis.call('PEXPIRE', KEYS[1], ARGV[2])"

  @doc "Calls the process for an id, and starts it here if it is unclaimed."
  def call(id, request) do
    with {:error, {:shutdown, reason}} <- deliver(id, request), do: {:error, reason}
  end

  @doc "Starts the process of an id here, unless it has an owner."
  def start(id), do: deliver(id, {__MODULE__, :pid})

  # 1 and "1" are one key in Redis, so they must be one process.
  defp deliver(id, request, deadline \\ now() + @expiry) do
    with {:ok, pid} <- process(Key.scalar(id)), do: GenServer.call(pid, request, @expiry)
  catch
    # The process stopped before it got to this request.
    :exit, {:noproc, _call} = reason ->
      if now() < deadline, do: deliver(id, request, deadline), else: exit(reason)

    :exit, {{:shutdown, _reason} = refusal, _call} ->
      {:error, refusal}
  end

  defp process(id) do
    with [] <- Registry.lookup(__MODULE__.Registry, id),
         {:error, {:already_started, pid}} <-
           DynamicSupervisor.start_child(__MODULE__.Supervisor, {__MODULE__, id}) do
      {:ok, pid}
    else
      [{pid, _value}] -> {:ok, pid}
      started -> started
    end
  end

  def start_link(id) do
    GenServer.start_link(__MODULE__, id, name: {:via, Registry, {__MODULE__.Registry, id}})
  end

  @impl true
  def init(id) do
    Process.flag(:trap_exit, true)
    owner = this_vm() <> Base.encode16(:crypto.strong_rand_bytes(8))
    {:ok, %{id: id, owner: owner, data: %{}, until: now() + @expiry}, {:continue, :claim}}
  end

  # In `init/1`, one slow claim would delay the start of every other id.
  @impl true
  def handle_continue(:claim, %{owner: owner} = state) do
    {:ok, _timer} = :timer.send_interval(div(@expiry, 3), :renew)

    case run(@claim, state, [this_vm()]) do
      [^owner, nil] -> {:noreply, state}
      [^owner, saved] -> {:noreply, %{state | data: :erlang.binary_to_term(saved, [:safe])}}
      [other, _saved] -> {:noreply, {:refused, {:owned_by, hd(String.split(other))}, nil}}
    end
  rescue
    error -> {:noreply, {:refused, error, state}}
  end

  @impl true
  def handle_call(_request, _from, {:refused, why, state}), do: {:stop, {:shutdown, why}, state}
  def handle_call({__MODULE__, :pid}, _from, state), do: reply({:ok, self()}, state)
  def handle_call({:get, key}, _from, state), do: reply(state.data[key], state)

  def handle_call({:put, key, value}, _from, state) do
    data = Map.put(state.data, key, value)

    case run(@save, state, [:erlang.term_to_binary(data)]) do
      1 -> {:reply, :ok, %{state | data: data}}
      0 -> {:stop, {:shutdown, :lost}, state}
    end
  end

  def handle_call(_other, _from, state), do: {:reply, {:error, :unknown_request}, state}

  @impl true
  def handle_info(_message, {:refused, why, state}), do: {:stop, {:shutdown, why}, state}

  def handle_info(:renew, state) do
    until = now() + @expiry

    case run(@expire, state, [@expiry]) do
      1 -> {:noreply, %{state | until: until}}
      0 -> {:stop, {:shutdown, :lost}, state}
    end
  end

  def handle_info(_other, state), do: {:noreply, state}

  # On shutdown, as in a deploy, other nodes can take over without waiting.
  @impl true
  def terminate(_reason, state) do
    if is_map(state), do: run(@expire, state, [0])
  rescue
    # The claim expires by itself.
    _unavailable -> :ok
  end

  # A slow request or a pause can outlast the claim, and another node may have changed the data.
  defp reply(value, state) do
    if now() < state.until, do: {:reply, value, state}, else: {:stop, {:shutdown, :lost}, state}
  end

  # Unconnected nodes can share a name. The offset stands for the nanosecond at which this one booted.
  defp this_vm, do: "#{node()} #{System.time_offset()} "
  defp now, do: System.monotonic_time(:millisecond)

  defp run(script, %{id: id, owner: owner}, arguments) do
    keys = ["thing:{#{id}}:owner", "thing:{#{id}}:state"]
    Redix.command!(MyApp.Redix, ["EVAL", script, 2] ++ keys ++ [owner | arguments])
  end
end
