defmodule MyApp.Thing.Owner do
  @moduledoc """
  One process per key, on the node that owns it in the hash ring, which runs that key's requests
  one at a time. Its state is lost when the key moves, or after a minute without a request.
  """

  use GenServer, restart: :temporary
  alias MyApp.Thing.Ring

  @linger 60_000
  @timeout 5_000

  @doc """
  Applies the function on the owner to the key's state (initially nil) and the arguments. It must
  return `{reply, state}`. After a timeout or a lost node this exits or raises, and the function
  may have run.
  """
  @spec call(term, {module, atom, list}, non_neg_integer) :: term
  def call(key, function, retries \\ 20) do
    owner = Ring.owner(key)

    case owner && Ring.call(owner, __MODULE__, :call_here, [key, function], @timeout + 1_000) do
      {:ok, reply} ->
        reply

      {kind, reason, stack} ->
        :erlang.raise(kind, reason, stack)

      nil when retries == 0 ->
        {:error, :unavailable}

      nil ->
        Process.sleep(100)
        call(key, function, retries - 1)
    end
  end

  @doc false
  def call_here(key, function) do
    if GenServer.whereis(name(key)) == nil,
      do: DynamicSupervisor.start_child(MyApp.Thing.Supervisor, {__MODULE__, key})

    GenServer.call(name(key), function, @timeout)
  rescue
    # The registry has stopped with the application.
    ArgumentError -> nil
  catch
    # It has not read the request, so the request is safe to repeat.
    :exit, {reason, _call} when reason in [:noproc, :shutdown, {:shutdown, :moved}] -> nil
  end

  @spec start_link(term) :: GenServer.on_start()
  def start_link(key), do: GenServer.start_link(__MODULE__, key, name: name(key))

  defp name(key), do: {:via, Registry, {MyApp.Thing.Registry, key}}

  @impl true
  def init(key) do
    # A `Task` that crashes in one request must not stop this process.
    Process.flag(:trap_exit, true)
    if Ring.owner(key) == node(), do: {:ok, nil, @linger}, else: :ignore
  end

  @impl true
  def handle_call({module, function, arguments}, _from, state) do
    {reply, state} = apply(module, function, [state | arguments])
    {:reply, {:ok, reply}, state, @linger}
  catch
    kind, reason -> {:reply, {kind, reason, __STACKTRACE__}, state, @linger}
  end

  @impl true
  def handle_info(why, state) when why in [:moved, :timeout],
    do: {:stop, {:shutdown, :moved}, state}

  def handle_info(_other, state), do: {:noreply, state, @linger}
end
