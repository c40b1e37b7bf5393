defmodule Netsplit.Fence.Exemptions do
  @moduledoc """
  What needs no flag, because OTP, Mix or Phoenix's development tools do it by themselves. Keep
  this in step with the table in `docs/lab/README.md`.
  """

  alias Netsplit.Files.Copy

  # By the module that starts the program.
  @starters %{
    # They only read, and OTP needs them at any time. So the strict fence lets them start too.
    always: [:inet_gethost_native, :pubkey_os_cacerts, :os_mon, :cpu_sup, :disksup, :memsup],
    allowed: [
      Mix.SCM.Git,
      FileSystem.Backends.FSInotify,
      FileSystem.Backends.FSMac,
      Esbuild,
      Tailwind,
      DartSass,
      Tidewave.MCP
    ]
  }

  @doc "`starter` is the frame that starts the program. `:allowed` is as by `--allow-program`."
  @spec program(Exception.stacktrace_entry() | nil, [String.t()]) :: :always | :allowed | nil
  def program({module, _, _, location}, [file | arguments]) do
    cond do
      module in @starters.always -> :always
      module in @starters.allowed -> :allowed
      project_file?(location[:file]) -> :allowed
      # `erl` does the same for each named node.
      {Path.basename(file), arguments} == {"epmd", ["-daemon"]} -> :allowed
      true -> nil
    end
  end

  def program(nil, words), do: program({nil, nil, 0, []}, words)

  @doc "Whether a file, or a `file:line`, is a `mix.exs`, which is part of the build."
  @spec project_file?(IO.chardata() | nil) :: boolean
  def project_file?(place), do: to_string(place) =~ ~r{(^|/)mix\.exs(:\d+)?$}

  @doc "The outside files that may be written: the cookie, if OTP has yet to create it."
  @spec files() :: [Path.t()]
  def files do
    for {:ok, [[home]]} <- [:init.get_argument(:home)],
        file = Path.join(home, ".erlang.cookie"),
        Copy.stat(file) == nil,
        do: file
  end
end
