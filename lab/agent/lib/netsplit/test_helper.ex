defmodule Netsplit.TestHelper do
  @moduledoc """
  Runs `test/test_helper.exs` when a node starts a library project. Such a project has no
  supervision tree, and relies on that file to start its Repo.
  """

  alias Ecto.Adapters.SQL.Sandbox

  @doc "Runs the test helper, unless the application starts one of the Repos itself."
  @spec start([module]) :: :ok
  def start(repos) do
    files = files()

    if Mix.env() == :test and files != [] and needed?(repos) do
      # The node has an ordinary pool, on which the sandbox's functions would raise.
      Netsplit.Patch.wrap(Sandbox, [mode: 2], {__MODULE__, :ignore})
      {:ok, owner} = Agent.start(fn -> Process.flag(:trap_exit, true) end, name: __MODULE__)
      Agent.get(owner, fn _ -> Enum.each(files, &run/1) end, :infinity)
    end

    :ok
  end

  @spec files() :: [Path.t()]
  def files, do: Enum.flat_map(["", "apps/*/"], &Path.wildcard(&1 <> "test/test_helper.exs"))

  @doc "The test helpers that `mix test` would have run in this environment, and this node has not."
  @spec skipped() :: [Path.t()]
  def skipped,
    do: if(Mix.env() == :test and Process.whereis(__MODULE__) == nil, do: files(), else: [])

  # Once true, this stays true: a Repo from the previous start may still be shutting down.
  defp needed?(repos) do
    if missing?(repos), do: :persistent_term.put(__MODULE__, true)
    :persistent_term.get(__MODULE__, false)
  end

  @spec missing?([module]) :: boolean
  def missing?(repos), do: repos != [] and not Enum.any?(repos, &running?/1)

  # A Repo may be started without a name, as a dynamic one.
  defp running?(repo) do
    Process.whereis(repo) != nil or
      (Process.whereis(Ecto.Repo.Registry) != nil and apply(Ecto.Repo, :all_running, []) != [])
  end

  defp run(file) do
    Application.put_env(:ex_unit, :autorun, false, persistent: true)
    Code.put_compiler_option(:ignore_module_conflict, true)
    File.cd!(Path.dirname(Path.dirname(file)), fn -> Code.eval_file("test/test_helper.exs") end)
  end

  @doc "Stops the linked processes that the test helper started."
  @spec stop() :: :ok
  def stop do
    with owner when is_pid(owner) <- Process.whereis(__MODULE__) do
      {:links, links} = Process.info(owner, :links)

      children =
        for pid <- links, is_pid(pid), child?(pid, owner), do: {pid, Process.monitor(pid)}

      Agent.stop(owner, :shutdown)

      for {pid, monitor} <- children do
        receive do
          {:DOWN, ^monitor, _, _, _} -> :ok
        after
          30_000 -> Process.exit(pid, :kill)
        end
      end
    end

    :ok
  end

  defp child?(pid, owner), do: Process.info(pid, :parent) == {:parent, owner}

  @doc false
  @spec ignore(atom, list, function) :: :ok
  def ignore(_name, _arguments, _original), do: :ok
end
