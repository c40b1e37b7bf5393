# The part of Postgrex that the templates use, on Debian's p1_pgsql. It raises the same exceptions.
defmodule Postgrex.Error, do: defexception([:message, :postgres])
defmodule DBConnection.ConnectionError, do: defexception([:message])
defmodule DBConnection.EncodeError, do: defexception([:message])
defmodule DBConnection.OwnershipError, do: defexception(message: "cannot find ownership process")

defmodule Postgrex do
  alias Postgrex.Pool

  def child_spec(options), do: %{id: __MODULE__, start: {__MODULE__, :start_link, [options]}}

  def start_link(options), do: GenServer.start_link(Pool, options, Keyword.take(options, [:name]))

  def query!(pool, sql, values, options \\ []),
    do: Pool.checkout(pool, options, &execute!(&1, sql, values, options))

  def connect(options), do: Postgrex.Protocol.connect(Postgrex.Utils.default_opts(options))

  def execute!(connection, sql, values, options \\ []) do
    query = %{statement: sql, name: Keyword.get(options, :cache_statement, "")}
    DBConnection.execute(connection, query, values)
  end
end

defmodule Postgrex.Utils do
  def default_opts(options) do
    port = System.get_env("PGPORT")

    options
    |> Keyword.put_new(:hostname, System.get_env("PGHOST"))
    |> Keyword.put_new(:port, port && String.to_integer(port))
    |> Keyword.put_new(:username, System.get_env("PGUSER"))
    |> Keyword.put_new(:password, System.get_env("PGPASSWORD"))
    |> Keyword.put_new(:database, System.get_env("PGDATABASE"))
  end
end

# As in the real one, every statement passes through DBConnection.Holder.handle/4.
defmodule DBConnection do
  alias DBConnection.Holder

  def execute(connection, query, values),
    do: Holder.handle(connection, :handle_execute, [query, values], [])

  def begin(connection), do: Holder.handle(connection, :handle_begin, [], [])
  def commit(connection), do: Holder.handle(connection, :handle_commit, [], [])
  def rollback(connection), do: Holder.handle(connection, :handle_rollback, [], [])
end

defmodule DBConnection.Holder do
  defp execute!(to, sql, values, name \\ ""),
    do: Postgrex.Protocol.execute!(to, sql, values, name)

  def handle(to, :handle_execute, [query, values], _),
    do: execute!(to, query.statement, values, query.name)

  def handle(to, :handle_begin, [], _options), do: execute!(to, "BEGIN", [])
  def handle(to, :handle_commit, [], _options), do: execute!(to, "COMMIT", [])
  def handle(to, :handle_rollback, [], _options), do: execute!(to, "ROLLBACK", [])
end

defmodule Postgrex.Protocol do
  alias Postgrex.Types

  def connect(options) do
    names = [host: :hostname, user: :username, password: :password, database: :database]
    texts = for {name, option} <- names, do: {name, to_charlist(Keyword.fetch!(options, option))}

    case :pgsql.connect([port: options[:port], as_binary: true] ++ texts) do
      {:ok, driver} ->
        Process.link(driver)
        {:ok, driver}

      {:error, reason} ->
        {:error, %DBConnection.ConnectionError{message: inspect(reason)}}
    end
  end

  # The server says which type each parameter has, and only a value of that type is accepted.
  def execute!(connection, sql, values, name) do
    {:ok, _status, types, _columns} = prepare!(connection, name, sql)
    if length(types) != length(values), do: raise(ArgumentError, "wrong number of parameters")
    encoded = Enum.zip_with(types, values, &Types.encode/2)

    case call!(connection, {:execute, {name, encoded}}) do
      {:ok, {{tag, messages}, rows}} ->
        result(tag, messages, Enum.map(rows, fn row -> Enum.map(row, &Types.decode/1) end))

      {:ok, {:nyi, {tag, messages}}} ->
        result(tag, messages, nil)
    end
  end

  defp prepare!(connection, "", sql), do: call!(connection, {:prepare, {"", sql}})

  # As with `:cache_statement`, a connection prepares a named statement once.
  defp prepare!({driver, _deadline} = connection, name, sql) do
    with nil <- :persistent_term.get({driver, name}, nil),
         do:
           tap(
             call!(connection, {:prepare, {name, sql}}),
             &:persistent_term.put({driver, name}, &1)
           )
  end

  defp result(tag, messages, rows) do
    [command | _] = words = String.split(String.downcase(tag))
    count = with {count, ""} <- Integer.parse(List.last(words)), do: count, else: (_ -> 0)
    count = if rows, do: length(rows), else: count
    %{command: String.to_atom(command), num_rows: count, rows: rows, messages: messages}
  end

  # The driver's own functions have a fixed timeout of five seconds.
  defp call!({driver, deadline}, request) do
    now = System.monotonic_time(:millisecond)
    timeout = if deadline == :infinity, do: :infinity, else: max(deadline - now, 0)

    with {:error, fields} <- GenServer.call(driver, request, timeout) do
      # The driver has no name for the field that holds the constraint.
      postgres =
        for {?n, name} <- fields, into: %{pg_code: fields[:code]}, do: {:constraint, name}

      raise Postgrex.Error, message: fields[:message], postgres: postgres
    end
  catch
    :exit, _reason ->
      Process.exit(driver, :kill)
      raise DBConnection.ConnectionError, "connection closed or timed out"
  end
end

# The driver exits at a notice. This replaces its reader, and passes notices with the command tag.
conflicts = Code.get_compiler_option(:ignore_module_conflict)
Code.put_compiler_option(:ignore_module_conflict, true)

defmodule :pgsql_socket do
  use GenServer

  def start_link({:gen_tcp, socket}, driver, binary?),
    do: GenServer.start_link(__MODULE__, {socket, driver, binary?})

  @impl true
  def init({socket, driver, binary?}) do
    :inet.setopts(socket, active: true)
    {:ok, %{driver: driver, binary?: binary?, buffer: "", notices: []}}
  end

  @impl true
  def handle_info({:tcp, _socket, data}, state), do: {:noreply, read(state.buffer <> data, state)}

  def handle_info(_closed, state) do
    send(state.driver, {:socket, nil, :closed})
    {:stop, :tcp_close, state}
  end

  defp read(<<code, size::32, rest::binary>>, state) when byte_size(rest) >= size - 4 do
    {packet, rest} = :erlang.split_binary(rest, size - 4)
    read(rest, %{state | notices: pass(code, packet, state)})
  end

  defp read(buffer, state), do: %{state | buffer: buffer}

  defp pass(?N, packet, state), do: [Map.new(:pgsql_util.errordesc(packet, true)) | state.notices]

  defp pass(code, packet, %{driver: driver, notices: notices} = state) do
    case :pgsql_proto.decode_packet(code, packet, state.binary?) do
      {:ok, {:command_complete, tag}} ->
        send(driver, {:pgsql, {:command_complete, {tag, notices}}})

      {:ok, message} ->
        send(driver, {:pgsql, message})
    end

    if code == ?C, do: [], else: notices
  end
end

Code.put_compiler_option(:ignore_module_conflict, conflicts)

defmodule Postgrex.Notifications do
  def child_spec(options),
    do: %{
      id: __MODULE__,
      start: {Agent, :start_link, [fn -> options end, [name: options[:name]]]}
    }

  # The driver discards a notification's content, so each channel gets a connection of its own.
  def listen(server, channel) do
    {:ok, driver} = Postgrex.connect(Agent.get(server, & &1))
    Process.unlink(driver)
    Postgrex.execute!({driver, :infinity}, ~s|LISTEN "#{channel}"|, [])
    {listener, ref} = {self(), make_ref()}

    forward = fn state, event, _name ->
      if event == {:in, {:pgsql, {:unknown, [?A]}}},
        do: send(listener, {:notification, server, ref, channel, ""})

      state
    end

    :sys.install(driver, {forward, nil})
    {:ok, ref}
  end
end

defmodule Postgrex.SimpleConnection do
  use GenServer

  @callback init(term) :: {:ok, term}
  @callback notify(binary, binary, term) :: :ok
  @callback handle_connect(term) :: tuple
  @callback handle_disconnect(term) :: tuple
  @callback handle_info(term, term) :: tuple
  @callback handle_result([map], term) :: tuple

  def start_link(module, argument, options),
    do: GenServer.start_link(__MODULE__, {module, argument, options})

  @impl true
  def init({module, argument, options}) do
    Process.flag(:trap_exit, true)
    {:ok, state} = module.init(argument)
    {:ok, driver} = Postgrex.connect(options)
    {:noreply, server} = continue(module.handle_connect(state), module, driver)
    {:ok, server}
  end

  @impl true
  def handle_info({:EXIT, driver, _reason}, {module, driver, state}),
    do: continue(module.handle_disconnect(state), module, driver)

  def handle_info(message, {module, driver, state}),
    do: continue(module.handle_info(message, state), module, driver)

  defp continue({:noreply, state}, module, driver), do: {:noreply, {module, driver, state}}

  defp continue({:query, sql, state}, module, driver) do
    {:ok, [{_command, _columns, rows}]} = :pgsql.squery(driver, sql)
    continue(module.handle_result([%{rows: rows}], state), module, driver)
  end
end
