# Runs in the lab, for sqlite-fence.test.ts.
defmodule StatementsTest do
  use ExUnit.Case

  alias Exqlite.Sqlite3

  setup do
    [root, outside, allowed] = String.split(System.fetch_env!("FOLDERS"), ":")
    {:ok, db} = Sqlite3.open(":memory:")
    :ok = Sqlite3.execute(db, "CREATE TABLE notes (text)")
    %{db: db, root: root, outside: outside, allowed: allowed}
  end

  defp query(db, sql, values \\ []) do
    with {:ok, statement} <- Sqlite3.prepare(db, sql),
         :ok <- Sqlite3.bind(statement, values),
         do: Sqlite3.fetch_all(db, statement)
  end

  test "an outside file is blocked, however it is named", %{db: db, outside: outside} do
    file = "#{outside}/notes.db"

    for sql <- [
          "ATTACH DATABASE '#{file}' AS other; CREATE TABLE other.notes (text)",
          "; /* ; */ attach -- it's\n\"#{file}\" as other",
          "ATTACH [#{file}] AS other",
          "ATTACH'file:#{file}?cache=private'AS other",
          "ATTACH CAST('#{outside}' AS TEXT) || '/new.db' AS other",
          "VACUUM INTO '#{outside}/new.db' -- backup",
          "vacuum main into (SELECT '#{file}');"
        ] do
      assert {:error, "unable to open database: " <> _} = Sqlite3.execute(db, sql)
      assert {:error, "unable to open database: " <> _} = query(db, sql)
    end

    for {sql, values} <- [
          {"ATTACH ? AS ?", [file, "other"]},
          {"VACUUM INTO ?2 || ?1", ["/notes.db", outside]},
          {"VACUUM INTO :file", %{":file" => file}}
        ],
        do: assert(query(db, sql, values) == {:error, "unable to open database: #{file}"})
  end

  test "a script runs up to the blocked statement", %{db: db, outside: outside} do
    insert = "INSERT INTO notes VALUES ('#{outside}/new.db')"
    script = "#{insert}; VACUUM INTO (SELECT text FROM notes); #{insert}"
    assert {:error, _} = Sqlite3.execute(db, script)
    assert query(db, "SELECT count(*) FROM notes") == {:ok, [[1]]}
  end

  test "a file of the project is its copy", %{db: db, root: root} do
    assert query(db, "ATTACH ? AS ?", ["#{root}/own.db", "own"]) == {:ok, []}
    assert Sqlite3.execute(db, "CREATE TABLE own.notes (text)") == :ok
    assert File.stat!("own.db").size > 0

    {:ok, statement} = Sqlite3.prepare(db, "VACUUM INTO ?")
    assert Sqlite3.columns(db, statement) == {:ok, []}
    :ok = Sqlite3.bind_text(statement, 1, "#{root}/it's é.db")
    assert Sqlite3.step(db, statement) == :done
    :ok = Sqlite3.bind(statement, ["relative.db"])
    assert Sqlite3.multi_step(db, statement, 1) == {:done, []}
    assert File.exists?("it's é.db") and File.exists?("relative.db")
  end

  test "harmless statements work", %{db: db, outside: outside, allowed: allowed} do
    text = "; VACUUM INTO '#{outside}/new.db'"

    assert :ok ==
             Sqlite3.execute(db, """
             VACUUM; ATTACH ':memory:' AS a; ATTACH '' AS b; ATTACH NULL AS c; ATTACH bare AS d;
             CREATE TRIGGER vacuum AFTER DELETE ON notes BEGIN SELECT 1; SELECT 2; END;
             ATTACH 'file:#{outside}/notes.db?mode=ro' AS e; -- #{text}
             INSERT INTO notes VALUES ('#{String.replace(text, "'", "''")}');
             VACUUM INTO '#{allowed}/backup.db'; VACUUM INTO '#{System.tmp_dir!()}/backup.db';
             """)

    assert query(db, "SELECT text FROM notes; VACUUM INTO 'never.db'") == {:ok, [[text]]}
    assert {:error, "attempt to write" <> _} = Sqlite3.execute(db, "CREATE TABLE e.notes (text)")

    for sql <- ["ATTACH", "ATTACH 'a.db'", "ATTACH AS f", "VACUUM INTO", "VACUUM INTO NULL"] do
      assert {:error, _} = Sqlite3.execute(db, sql)
      assert {:error, _} = query(db, sql)
    end
  end

  @tag :repo
  test "through a Repo", %{root: root, outside: outside} do
    repo = Module.concat(Notes, Repo)
    start_supervised!(repo)

    for sql <- ["VACUUM INTO ?", "ATTACH ? AS other"] do
      assert {:error, %{message: "unable to open" <> _}} = repo.query(sql, ["#{outside}/new.db"])
      assert %{columns: [], rows: []} = repo.query!(sql, ["#{root}/backup.db"])
    end

    assert File.exists?("backup.db")
  end
end
