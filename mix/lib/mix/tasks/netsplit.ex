defmodule Mix.Tasks.Netsplit do
  @shortdoc "Finds bugs in distributed Elixir"
  @moduledoc """
  Finds bugs that are triggered by network partitions, clock jumps and races between nodes.

      $ mix netsplit check              # reads your code, and does not compile it
      $ mix netsplit race --from-tests  # races the database writes of your tests
      $ mix netsplit drill              # cuts and kills nodes of your application
      $ mix netsplit verify             # checks a fix against the last commit

  `mix netsplit --help` lists every command, and `mix netsplit COMMAND --help` its flags.
  Where a message says `netsplit`, type `mix netsplit`.

  It needs Node.js 26 or later on the `PATH`.

  ## Exit status

    * 0 - nothing to report; an alias continues
    * 1 - findings
    * 2 - the command could not run, or could not tell
  """
  use Mix.Task

  @impl true
  @spec run([String.t()]) :: :ok
  def run(args) do
    # Allow an alias to run this task more than once.
    Mix.Task.reenable("netsplit")

    with :ok <- check_system(), {:ok, node} <- find_node() do
      status = Mix.Netsplit.Command.run(node, args)
      if status == 0, do: :ok, else: exit({:shutdown, status})
    else
      {:error, message} ->
        IO.puts(:stderr, "netsplit: " <> message)
        exit({:shutdown, 2})
    end
  end

  defp check_system do
    case :os.type() do
      {:unix, _} -> :ok
      _ -> {:error, "`mix netsplit` does not run on Windows: use WSL, or the npm package."}
    end
  end

  defp find_node do
    with node when is_binary(node) <- System.find_executable("node"),
         {output, 0} <- System.cmd("node", ["--version"]),
         {:ok, version} <- output |> String.trim() |> String.trim_leading("v") |> Version.parse() do
      if version.major < 26,
        do: nodejs_required_error("#{node} is #{version}"),
        else: {:ok, node}
    else
      nil -> nodejs_required_error("there is no `node` on the PATH")
      _ -> nodejs_required_error("`node --version` does not print a version")
    end
  end

  defp nodejs_required_error(reason) do
    {:error, "install Node.js 26 or later (https://nodejs.org): #{reason}."}
  end
end
