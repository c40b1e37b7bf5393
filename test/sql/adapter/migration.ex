# The part of Ecto.Migration that the templates use. Like Ecto, it quotes every name.
defmodule Ecto.Migration do
  defmacro __using__(_options), do: quote(do: import(Ecto.Migration))

  defmacro create(table, do: columns) do
    quote do
      Process.put(:columns, [])
      unquote(columns)
      create_table(unquote(table), Process.delete(:columns))
    end
  end

  def create({up, down}), do: execute(up, down)
  def drop({:table, name, _options}), do: execute(~s|DROP TABLE "#{name}"|, nil)
  def execute(up, down \\ nil), do: Process.put(:commands, Process.get(:commands) ++ [{up, down}])

  def table(name, options \\ []), do: {:table, name, options}

  def add(name, type, options \\ []),
    do: Process.put(:columns, Process.get(:columns) ++ [{name, type, options}])

  def references(table, column: column, type: type),
    do: ~s|#{type} REFERENCES "#{table}" ("#{column}")|

  def fragment(sql), do: sql

  def unique_index(table, columns, options \\ []),
    do: index(table, columns, [unique: true] ++ options)

  def index(table, columns, options \\ []) do
    name = options[:name] || Enum.join([table | columns] ++ [:index], "_")
    unique = if options[:unique], do: "UNIQUE"

    {~s|CREATE #{unique} INDEX "#{name}" ON "#{table}" USING #{options[:using] || "btree"} (#{names(columns)})|,
     ~s|DROP INDEX "#{name}"|}
  end

  def constraint(table, name, check: check) do
    {~s|ALTER TABLE "#{table}" ADD CONSTRAINT "#{name}" CHECK (#{check})|,
     ~s|ALTER TABLE "#{table}" DROP CONSTRAINT "#{name}"|}
  end

  def create_table({:table, name, options}, columns) do
    id = if options[:primary_key] == false, do: [], else: [{:id, :bigserial, primary_key: true}]
    key = for {column, _type, options} <- id ++ columns, options[:primary_key], do: column
    definitions = Enum.map_join(id ++ columns, ", ", &column/1)

    execute(
      ~s|CREATE TABLE "#{name}" (#{definitions}, PRIMARY KEY (#{names(key)}))|,
      ~s|DROP TABLE "#{name}"|
    )
  end

  defp column({name, type, options}) do
    type = Map.get(%{map: "jsonb", binary: "bytea", string: "varchar(255)"}, type, type)
    default = if Keyword.has_key?(options, :default), do: "DEFAULT #{options[:default]}"
    ~s|"#{name}" #{type} #{default} #{if options[:null] == false, do: "NOT NULL"}|
  end

  defp names(columns), do: Enum.map_join(columns, ", ", &~s|"#{&1}"|)
end

defmodule Ecto.Migrator do
  def with_repo(repo, function, _options) do
    repo.__adapter__().ensure_all_started([], :temporary)

    with {:ok, pool} <- repo.start_link(pool_size: 2) do
      try do
        {:ok, function.(repo), []}
      after
        GenServer.stop(pool)
      end
    end
  end

  def run(repo, directories, :up, options) do
    files = Enum.flat_map(directories, &Path.wildcard("#{&1}/*.exs"))

    for file <- Enum.sort_by(files, &Path.basename/1),
        {module, _code} <- Code.compile_file(file),
        do: up(repo, file, module, options)
  end

  def up(repo, _version, module, _options), do: Enum.each(statements(module, :up), &repo.query!/1)

  def down(repo, _version, module, _options),
    do: Enum.each(statements(module, :down), &repo.query!/1)

  defp statements(module, direction) do
    Process.put(:commands, [])
    function = if function_exported?(module, direction, 0), do: direction, else: :change
    apply(module, function, [])
    {forward, backward} = Enum.unzip(Process.delete(:commands))
    if {function, direction} == {:change, :down}, do: Enum.reverse(backward), else: forward
  end
end
