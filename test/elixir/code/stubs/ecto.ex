# What generated code uses of Ecto 3 and Postgrex, without a database. Results are unknown to the compiler, as those of a database are.
defmodule Ecto.Query do
  # A query is its source with the values that are pinned in it.
  defmacro from({:in, _, [_row, source]}, clauses) do
    {_clauses, pinned} =
      Macro.prewalk(clauses, [], fn
        {:^, _, [value]} = pin, values -> {pin, [value | values]}
        other, values -> {other, values}
      end)

    quote(do: {unquote(source), unquote(pinned)})
  end

  defmacro where(source, [row], condition),
    do: quote(do: Ecto.Query.from(unquote(row) in unquote(source), where: unquote(condition)))

  defmacro lock(source, clause) when is_binary(clause), do: quote(do: {unquote(source), []})
end

defmodule Ecto.Repo do
  defmacro __using__(options) do
    quote do
      [otp_app: _, adapter: _] = Keyword.take(unquote(options), [:otp_app, :adapter])
      def config, do: []
      def prepare_query(_operation, query, options), do: {query, options}
      def default_options(_operation), do: []
      defoverridable prepare_query: 3, default_options: 1
      def transaction(function, _options \\ []) when is_function(function, 0), do: function.()
      def checkout(function, _options) when is_function(function, 0), do: function.()
      def rollback(_reason), do: Process.get(:unknown)
      def insert_all(_source, [_ | _], _options \\ []), do: Process.get(:unknown)
      def update_all({_source, _pinned}, [_ | _]), do: Process.get(:unknown)
      def delete_all({_source, _pinned}), do: Process.get(:unknown)
      def all({_source, _pinned}), do: Process.get(:unknown)
      def one({_source, _pinned}), do: Process.get(:unknown)
      def one!({_source, _pinned}), do: Process.get(:unknown)
      def exists?({_source, _pinned}), do: Process.get(:unknown)
      def in_transaction?, do: Process.get(:unknown)
      def put_dynamic_repo(repo) when is_atom(repo), do: Process.get(:unknown)
      def child_spec(options), do: %{id: __MODULE__, start: {__MODULE__, :start_link, [options]}}

      def query!(sql, values \\ [], _options \\ []) when is_binary(sql) and is_list(values),
        do: Process.get(:unknown)
    end
  end
end

defmodule Ecto.Adapters.Postgres do
end

defmodule MyApp.Repo do
  use Ecto.Repo, otp_app: :my_app, adapter: Ecto.Adapters.Postgres
end

defmodule Ecto.Migration do
  defmacro __using__(_options), do: quote(do: import(Ecto.Migration))

  defmacro create(table, do: columns) do
    quote do
      {:table, _name, _options} = unquote(table)
      unquote(columns)
    end
  end

  def create({kind, _name, _options}) when kind in [:index, :constraint], do: :ok
  def execute(up, down) when is_binary(up) and is_binary(down), do: :ok
  def table(name, options \\ []) when is_atom(name), do: {:table, name, options}
  def add(name, _type, options \\ []) when is_atom(name) and is_list(options), do: :ok
  def references(name, options) when is_atom(name), do: {:references, name, options}
  def fragment(sql) when is_binary(sql), do: {:fragment, sql}
  def index(table, [_ | _] = columns, _options \\ []) when is_atom(table), do: {:index, table, columns}

  def unique_index(table, [_ | _] = columns, _options \\ []) when is_atom(table),
    do: {:index, table, columns}

  def constraint(table, name, check: _) when is_atom(table), do: {:constraint, table, name}
end

defmodule Postgrex do
  def start_link([_ | _]), do: Process.get(:unknown)
  def query!(_connection, sql, values, _options \\ []) when is_binary(sql) and is_list(values), do: Process.get(:unknown)
end

defmodule DBConnection.OwnershipError do
  defexception [:message]
end

defmodule Postgrex.Error do
  defexception [:message, :postgres]
end

defmodule Postgrex.SimpleConnection do
  @callback init(term) :: {:ok, term}
  @callback notify(binary, binary, term) :: :ok
  @callback handle_connect(term) :: {:noreply, term} | {:query, iodata, term}
  @callback handle_disconnect(term) :: {:noreply, term}
  @callback handle_info(term, term) :: {:noreply, term} | {:query, iodata, term}
  @callback handle_result([map] | Exception.t(), term) :: {:noreply, term}

  def start_link(module, _argument, [_ | _]) when is_atom(module), do: {:ok, self()}
end

defmodule Postgrex.Notifications do
  def listen(_connection, channel) when is_binary(channel), do: {:ok, make_ref()}
end
