defmodule MyApp.Thing do
  @moduledoc """
  One process per id, on the node that has claimed its row in Postgres. Every change is saved
  before the reply, and only if no other node has claimed the row since.

      MyApp.Thing.call("lobby-1", {:put, "colour", "red"})

  A call goes to the owner if that node is connected, and returns `{:error, {:owned_by, node}}`
  otherwise. The state is stored as JSON: keys of nested maps come back as strings. A call that
  raises or exits may have been applied, or be applied later. Changes are saved outside the
  caller's transaction, on a second connection: calls from transactions can exhaust the pool.
  """

  use GenServer, restart: :temporary
  alias MyApp.Repo

  @typedoc "Stored as text, so an integer or an atom is the same id as its string."
  @type id :: String.t() | integer | atom

  @idle :timer.minutes(5)
  @owner """
  SELECT owner FROM "thing" JOIN "thing_nodes" ON node = owner WHERE id = $1 AND alive_until > now()
  """
  @mine "WHERE id = $1 AND version = $2 AND owner = $3"
  @claim """
  INSERT INTO "thing" AS t (id, data, owner) VALUES ($1, '{}', $2)
  ON CONFLICT (id) DO UPDATE SET owner = excluded.owner, version = t.version + 1
  WHERE t.owner = excluded.owner OR t.owner NOT IN
    (SELECT node FROM "thing_nodes" WHERE alive_until > now())
  RETURNING data, version
  """

  @doc "Calls the process for an id, and starts it here if no live node owns it."
  @spec call(id, term, non_neg_integer) :: term
  def call(id, request, retries \\ 20),
    do: route(text(id), request) |> or_retry(id, request, retries)

  defp route(id, request) do
    with [] <- Registry.lookup(__MODULE__.Registry, id),
         [[owner]] <- Repo.query!(@owner, [id]).rows do
      forward(owner, id, request)
    else
      _here_or_nowhere -> call_here(id, request)
    end
  end

  defp forward(owner, id, request) do
    case Enum.find([node() | Node.list()], &(to_string(&1) == owner)) do
      nil -> {:ok, {:error, {:owned_by, owner}}}
      node -> call_in_time([node, __MODULE__, :call_here, [id, request], 5_000])
    end
  end

  # A full link suspends the sender, whatever its timeout, so another local process sends.
  defp call_in_time(call) do
    :erpc.call(node(), :erpc, :call, call, 5_000)
  catch
    :error, {:exception, reason, stack} -> :erlang.raise(:error, reason, stack)
    :exit, {:exception, reason} -> exit(reason)
  end

  @doc "Starts an id here. On `:moved` another node owns it, and `call(id, :stop)` frees it."
  @spec start(id) :: {:ok, term} | :moved | {:error, term}
  def start(id) do
    with {:ok, {:error, reason}} <- call_here(text(id), :claimed), do: {:error, reason}
  catch
    :exit, reason -> {:error, reason}
  end

  defp find_or_start(id) do
    case Registry.lookup(__MODULE__.Registry, id) do
      [{pid, _value}] -> {:ok, pid}
      [] -> DynamicSupervisor.start_child(__MODULE__.Supervisor, {__MODULE__, id})
    end
  end

  @doc false
  def call_here(id, request) do
    case find_or_start(id) do
      {:ok, pid} -> {:ok, GenServer.call(pid, request)}
      {:error, {:already_started, pid}} -> {:ok, GenServer.call(pid, request)}
      {:error, reason} -> {:ok, {:error, reason}}
    end
  rescue
    # The registry is gone: this node is stopping.
    ArgumentError -> :moved
  catch
    # Only these are safe to repeat: after a timeout or a lost node, the request may have been applied.
    :exit, {reason, _call} when reason in [:noproc, {:shutdown, :moved}] -> :moved
  end

  defp or_retry({:ok, reply}, _id, _request, _retries), do: reply
  defp or_retry(:moved, _id, _request, 0), do: {:error, :unavailable}

  defp or_retry(:moved, id, request, retries) do
    Process.sleep(100)
    call(id, request, retries - 1)
  end

  @doc false
  def start_link(id) do
    GenServer.start_link(__MODULE__, id, name: {:via, Registry, {__MODULE__.Registry, id}})
  end

  # Not in `init/1`: all other starts on this node would wait for the database.
  @impl true
  def init(id), do: {:ok, id, {:continue, :claim}}

  @impl true
  def handle_continue(:claim, id) do
    case Repo.query!(@claim, [id, "#{node()}"]).rows do
      [[data, version]] -> {:noreply, %{id: id, data: data, version: version}, @idle}
      [] -> {:stop, {:shutdown, :moved}, id}
    end
  end

  # Reads check the version too: another node may have taken over while this one was cut off.
  @impl true
  def handle_call({:get, key}, _from, state), do: read(state.data[to_string(key)], state)
  def handle_call(:claimed, _from, state), do: read(:ok, state)
  def handle_call(:stop, _from, state), do: {:stop, {:shutdown, :moved}, :ok, state}

  def handle_call({:put, key, value}, _from, state) do
    data = Map.put(state.data, to_string(key), value)

    # Keep what was stored: it is what the next owner will load.
    case as_owner(~s|UPDATE "thing" SET data = $4 #{@mine} RETURNING data|, [data], state) do
      [stored] -> {:reply, :ok, %{state | data: stored}, @idle}
      nil -> {:stop, {:shutdown, :moved}, state}
    end
  end

  def handle_call(_other, _from, state), do: {:reply, {:error, :unknown_request}, state, @idle}

  @impl true
  def handle_info(:timeout, state), do: {:stop, {:shutdown, :moved}, state}
  def handle_info(_other, state), do: {:noreply, state, @idle}

  # Callers must not wait a second time for a database that is down.
  @impl true
  def terminate({error, _stack}, _state) when is_struct(error, DBConnection.ConnectionError),
    do: :ok

  # Frees the id for other nodes. If that fails, the next call starts the process here again.
  def terminate(_reason, state) do
    if is_map(state), do: as_owner(~s|UPDATE "thing" SET owner = '' #{@mine}|, [], state)
  catch
    _kind, _reason -> :ok
  end

  defp read(reply, state) do
    if as_owner(~s|SELECT 1 FROM "thing" #{@mine}|, [], state),
      do: {:reply, reply, state, @idle},
      else: {:stop, {:shutdown, :moved}, state}
  end

  # The version increases with each claim, so a former owner matches no row.
  defp as_owner(sql, values, %{id: id, version: version}) do
    List.first(Repo.query!(sql, [id, version, "#{node()}" | values]).rows || [])
  end

  defp text(id) when id != nil and not is_list(id), do: to_string(id)
end
