# Compiles generated code: elixir compile.exs EBIN STUB… -- FILE…. Fails if a config file
# cannot be read, or on any warning.
[ebin | rest] = System.argv()
{stubs, ["--" | files]} = Enum.split_while(rest, &(&1 != "--"))

System.put_env("CLUSTER_DNS", "my-app.internal")
System.put_env("CLUSTER_SECRET", "secret")
System.put_env("REDIS_URL", "redis://localhost")
for name <- ~w(RA_DATA_DIR KHEPRI_DATA_DIR MNESIA_DIR), do: System.put_env(name, "/data")
System.put_env("NODE_NUMBER", "1")
System.put_env("NODE_IP", "127.0.0.1")
for name <- ~w(CERTFILE KEYFILE CACERTFILE), do: System.put_env("CLUSTER_#{name}", "node.pem")
System.put_env("NETSPLIT_NODES", "a@127.0.0.1,b@127.0.0.1")
System.put_env("CLUSTER_NODES", "a@127.0.0.1,b@127.0.0.1")
# Some topologies apply only to a node with a name.
{:ok, _pid} = :net_kernel.start(:"my_app@127.0.0.1", %{dist_listen: false})
{settings, modules} = Enum.split_with(files, &(&1 =~ "/config/"))

for file <- settings,
    do: [_ | _] = Enum.flat_map([:dev, :test, :prod], &Config.Reader.read!(file, env: &1))

# The tables of Oban are the same for each kind.
modules = modules |> Enum.reject(&(&1 =~ "/test/")) |> Enum.uniq_by(&File.read!/1)
{:ok, _modules, []} = Kernel.ParallelCompiler.compile_to_path(stubs ++ modules, ebin)
