defmodule Netsplit.Changes do
  @moduledoc """
  Detects which tables an SQL statement changed.

  PostgreSQL: a trigger on each table of the scratch database sends a notice, which arrives with
  the statement's result. This needs no extra query, and catches writes in CTEs, functions,
  procedures, triggers and cascades, inside or outside a transaction. For tables without the
  trigger, the command tag is the fallback.

  SQLite: the connection counts changed rows, and the table name is parsed from the statement.
  """

  alias Netsplit.Database.SQLite
  alias Netsplit.Race.Statement

  @notice_code "NS001"
  @write_commands [:insert, :update, :delete, :merge]

  @write_keyword_pairs [
    {"insert", "into"},
    {"insert", "or"},
    {"replace", "into"},
    {"merge", "into"},
    {"delete", "from"}
  ]

  # The notice has level INFO, which is sent regardless of `client_min_messages`. The
  # `netsplit.t<oid>` setting limits it to one per statement and table. The functions go into the
  # current schema, because a new schema would look like a tenant.
  @install_triggers_sql """
  DO $watch$ DECLARE home text := quote_ident(coalesce(current_schema(), 'public')); BEGIN
    IF EXISTS (SELECT FROM pg_proc WHERE proname = 'netsplit_changed') THEN RETURN; END IF;
    EXECUTE format($f$ CREATE FUNCTION %s.netsplit_changed() RETURNS trigger LANGUAGE plpgsql AS $$
      DECLARE stamp text; BEGIN
        IF current_setting('netsplit.restoring', true) = 'on' THEN RETURN NULL; END IF;
        stamp := extract(epoch FROM statement_timestamp());
        IF current_setting('netsplit.t' || TG_RELID, true) IS DISTINCT FROM stamp THEN
          PERFORM set_config('netsplit.t' || TG_RELID, stamp, true);
          RAISE INFO USING ERRCODE = '#{@notice_code}', DETAIL = left(current_query(), 100), MESSAGE = (
            SELECT CASE WHEN nspname = 'public' THEN '' ELSE nspname || '.' END || relname
            FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
            WHERE c.oid = coalesce(pg_partition_root(TG_RELID), TG_RELID));
        END IF;
        RETURN NULL;
      END $$ $f$, home);
    EXECUTE format($f$ CREATE FUNCTION %1$s.netsplit_watch(target oid) RETURNS void LANGUAGE plpgsql AS $$
      BEGIN
        IF EXISTS (SELECT FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
          WHERE c.oid = target AND relkind = 'r' AND nspname !~ '^pg_' AND nspname <> 'information_schema'
            AND has_table_privilege(target, 'TRIGGER')
            AND NOT EXISTS (SELECT FROM pg_trigger WHERE tgrelid = target AND tgname = 'netsplit_changed')
            AND NOT EXISTS (SELECT FROM pg_depend WHERE classid = 'pg_class'::regclass AND objid = target AND deptype = 'e'))
        THEN
          EXECUTE 'CREATE TRIGGER netsplit_changed AFTER INSERT OR UPDATE OR DELETE ON ' || target::regclass
            || ' FOR EACH ROW EXECUTE FUNCTION ' || %2$L;
          EXECUTE 'CREATE TRIGGER netsplit_truncated AFTER TRUNCATE ON ' || target::regclass
            || ' EXECUTE FUNCTION ' || %2$L;
        END IF;
      EXCEPTION WHEN insufficient_privilege OR feature_not_supported THEN NULL;
      END $$ $f$, home, home || '.netsplit_changed()');
    EXECUTE format($f$ DO $$ BEGIN PERFORM %s.netsplit_watch(oid) FROM pg_class WHERE relkind = 'r'; END $$ $f$, home);
    BEGIN
      EXECUTE format($f$ CREATE FUNCTION %1$s.netsplit_created() RETURNS event_trigger LANGUAGE plpgsql AS $$
        BEGIN
          PERFORM %1$s.netsplit_watch(objid) FROM pg_event_trigger_ddl_commands()
          WHERE object_type = 'table' AND NOT in_extension;
        EXCEPTION WHEN insufficient_privilege THEN NULL;
        END $$ $f$, home);
      EXECUTE format($f$ CREATE EVENT TRIGGER netsplit_created ON ddl_command_end
        WHEN TAG IN ('CREATE TABLE', 'CREATE TABLE AS', 'SELECT INTO') EXECUTE FUNCTION %s.netsplit_created() $f$, home);
    EXCEPTION WHEN insufficient_privilege THEN NULL;
    END;
  END $watch$
  """

  # Only a volatile function can write.
  @volatile_routines_sql """
  SELECT lower(proname::text) FROM pg_proc p JOIN pg_namespace n ON n.oid = pronamespace
  WHERE provolatile = 'v' AND nspname !~ '^pg_' AND nspname <> 'information_schema'
    AND NOT EXISTS (SELECT FROM pg_depend WHERE classid = 'pg_proc'::regclass AND objid = p.oid AND deptype = 'e')
  """

  @doc """
  Adds the triggers to a Repo's scratch database, before the application starts. Tables that are
  created later get them only if the user is a superuser.
  """
  @spec watch(%{repo: String.t()}) :: nil
  def watch(%{repo: repo}) do
    %{rows: rows} =
      Netsplit.Database.with_repo(Module.concat([repo]), fn repo ->
        repo.query!(@install_triggers_sql, [], log: false, timeout: :infinity)
        repo.query!(@volatile_routines_sql, [], log: false)
      end)

    :persistent_term.put(
      __MODULE__,
      Enum.sort(Enum.uniq(volatile_routines() ++ Enum.concat(rows)))
    )

    nil
  end

  @doc "The names of the application's SQL functions and procedures that can write."
  @spec volatile_routines() :: [String.t()]
  def volatile_routines, do: :persistent_term.get(__MODULE__, [])

  @doc """
  Guesses from its words whether an SQL statement or fragment can write, without running it.
  """
  @spec may_write?(String.t()) :: boolean
  def may_write?(sql) do
    words = sql |> String.downcase() |> String.split(~r/[^a-z0-9_$\x80-\xff]+/)
    pairs = Enum.zip(words, tl(words))

    Enum.any?(words, &(&1 == "truncate" or &1 in volatile_routines())) or
      Enum.any?(pairs, &(&1 in @write_keyword_pairs)) or
      ("update" in words and "set" in words)
  end

  @doc """
  Removes the trigger's notices from the reply of `DBConnection.Holder.handle/4` for `sql`, and
  returns `{changed_tables, reply}`. The tables are `nil` if no row changed, and `[]` if only the
  command tag shows a change.
  """
  @spec take(reply, String.t()) :: {[String.t()] | nil, reply} when reply: term
  def take(%{messages: messages, command: command, num_rows: count} = result, sql)
      when is_list(messages) do
    {notices, others} = Enum.split_with(messages, &(&1[:code] == @notice_code))
    # Compare the SQL, because Postgrex attaches a failed statement's notices to the next result.
    tables =
      for %{message: name, detail: text} <- notices,
          same_statement?(text, sql),
          uniq: true,
          do: name

    changed? = tables != [] or (command in @write_commands and is_integer(count) and count > 0)
    {if(changed?, do: Enum.sort(tables)), %{result | messages: others}}
  end

  def take(%{__struct__: Exqlite.Result} = result, sql) do
    {if(SQLite.Driver.changed?(), do: Enum.take(Statement.describe(sql).tables, 1)), result}
  end

  def take(reply, sql) when elem(reply, 0) in [:ok, :cont, :halt] and tuple_size(reply) > 2 do
    index = tuple_size(reply) - 2
    {tables, result} = take(elem(reply, index), sql)
    {tables, put_elem(reply, index, result)}
  end

  def take(other, _sql), do: {nil, other}

  defp same_statement?(sent, sql),
    do: String.starts_with?(sql, sent) or String.starts_with?(sent, sql)

  @doc """
  Returns the SQL that a DBConnection callback runs, or nil if the callback cannot change rows. A
  commit can, through deferred triggers.
  """
  @spec sql(atom, list) :: String.t() | nil
  def sql(:handle_commit, _parameters), do: "COMMIT"

  def sql(callback, [query | _]) when callback in [:handle_execute, :handle_fetch] do
    case query do
      %{statement: sql} when is_binary(sql) or is_list(sql) -> IO.iodata_to_binary(sql)
      %{query: %{} = copying} -> sql(callback, [copying])
      _other -> nil
    end
  end

  def sql(_callback, _parameters), do: nil
end
