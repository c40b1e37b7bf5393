# elixir compile.exs EBIN STUB… -- FILE…: fails unless every file is formatted, and compiles or is read as configuration without a warning.
[ebin | rest] = System.argv()
{stubs, ["--" | files]} = Enum.split_while(rest, &(&1 != "--"))

# The formatter settings that Ecto exports to projects.
locals = [from: 2, add: 2, add: 3, create: 1, create: 2, execute: 2]

unformatted =
  for file <- files,
      text = File.read!(file),
      formatted = "#{Code.format_string!(text, locals_without_parens: locals)}\n",
      # Elixir 1.14 writes `(() -> result)`, and later versions `(-> result)`.
      formatted = String.replace(formatted, "(-> ", "(() -> "),
      formatted != text do
    changes = List.myers_difference(String.split(text, "\n"), String.split(formatted, "\n"))

    IO.puts([
      "#{file} is not formatted:\n"
      | for({:ins, lines} <- changes, line <- lines, do: [line, ?\n])
    ])
  end

System.put_env("CLUSTER_DNS", "my-app.internal")
System.put_env("CLUSTER_SECRET", "secret")
for name <- ~w(RA_DATA_DIR KHEPRI_DATA_DIR MNESIA_DIR), do: System.put_env(name, "/data")
System.put_env("CLUSTER_NODES", "a@host,b@host,c@host")
System.put_env("NODE_IP", "127.0.0.1")
System.put_env("NODE_NUMBER", "1")
for name <- ~w(CERTFILE KEYFILE CACERTFILE), do: System.put_env("CLUSTER_#{name}", "node.pem")
# A drill file is parsed, not compiled.
files = Enum.reject(files, &(&1 =~ "/netsplit-drill"))
{configs, modules} = Enum.split_with(files, &(&1 =~ "/config/"))

# Topologies are skipped on a node without a name.
for file <- configs, env <- [:dev, :prod] do
  true = Config.Reader.read!(file, env: env) != [] or file =~ "/libcluster-"
end

ExUnit.start(autorun: false)
{:ok, _modules, warnings} = Kernel.ParallelCompiler.compile_to_path(stubs ++ modules, ebin)
if unformatted != [] or warnings != [], do: System.halt(1)
