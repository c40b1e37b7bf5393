defmodule Netsplit.Record.Log do
  @moduledoc """
  The recording on disk. `log.jsonl` has a line for each event. Snapshots, arguments and
  environments are named by their content, so that the log stays small. They are appended to
  `data.pack`, each after its MD5 and size: a suite has thousands, and only a few are replayed.
  """

  @doc "Starts the process that owns the files and the table. It lives as long as the node."
  @spec start(Path.t()) :: :ok
  def start(directory) do
    for name <- ["data", "code"], do: File.mkdir_p!(Path.join(directory, name))

    {:ok, _} =
      Agent.start(
        fn ->
          :ets.new(__MODULE__, [:named_table, :public])
          :ets.insert(__MODULE__, directory: directory, next_statement: 0)
          open = &File.open!(Path.join(directory, &1), [:append, :raw, :binary])
          %{log: open.("log.jsonl"), pack: open.("data.pack")}
        end,
        name: __MODULE__
      )

    :ok
  end

  @spec log_event(String.t(), map) :: :ok
  def log_event(type, fields) do
    line = [Netsplit.JSON.encode(Map.put(fields, :type, type)), ?\n]
    append(:log, line)
  end

  defp append(file, content) do
    bytes = IO.iodata_to_binary(content)
    :ok = Agent.get(__MODULE__, &:file.write(&1[file], bytes), :infinity)
  end

  @spec log_call(module, map) :: :ok
  def log_call(module, fields) do
    mark_called(module)
    log_event("call", fields)
  end

  @spec mark_called(module) :: true
  def mark_called(module), do: :ets.insert(__MODULE__, {{:called, module}})

  @spec count(term, integer) :: integer
  def count(key, n), do: :ets.update_counter(__MODULE__, {:count, key}, n, {{:count, key}, 0})

  @spec counts() :: [{term, pos_integer}]
  def counts,
    do:
      for({{_, key}, n} <- :ets.match_object(__MODULE__, {{:count, :_}, :_}), n > 0, do: {key, n})

  @spec called?(module) :: boolean
  def called?(module), do: :ets.member(__MODULE__, {:called, module})

  @doc "Returns the id of an SQL statement, and logs its text on first use."
  @spec statement_id(String.t()) :: pos_integer
  def statement_id(sql) do
    memoize({:statement, sql}, fn ->
      id = :ets.update_counter(__MODULE__, :next_statement, 1)
      tap(id, &log_event("statement", %{id: &1, sql: sql}))
    end)
  end

  @spec put(term, term) :: true
  def put(key, value), do: :ets.insert(__MODULE__, {{:value, key}, value})

  @spec get(term) :: term
  def get(key), do: Enum.find_value(:ets.lookup(__MODULE__, {:value, key}), &elem(&1, 1))

  @doc "Computes a value once for each key."
  @spec memoize(term, function) :: term
  def memoize(key, compute) do
    case :ets.lookup(__MODULE__, {:once, key}) do
      [{_, value}] -> value
      [] -> tap(compute.(), &:ets.insert(__MODULE__, {{:once, key}, &1}))
    end
  end

  @doc "Adds content to `data.pack` once, and returns its MD5 in hex as its id."
  @spec store_blob(iodata) :: String.t()
  def store_blob(content) do
    md5 = :erlang.md5(content)

    memoize({:stored, md5}, fn ->
      append(:pack, [md5, <<IO.iodata_length(content)::32>>, content])
    end)

    Base.encode16(md5, case: :lower)
  end

  @spec write([String.t()], iodata, [:append]) :: :ok
  def write(segments, content, modes \\ []),
    do: File.write!(path(segments), content, [:raw | modes])

  @spec path([String.t()]) :: Path.t()
  def path(segments), do: Path.join([:ets.lookup_element(__MODULE__, :directory, 2) | segments])
end
