defmodule Netsplit.Fence.Suite.Commands do
  @moduledoc "Recognizes the commands that a suite may run: those of `epmd`, `:peer` and `:slave`."

  alias Netsplit.{Fence, Patch}
  alias Netsplit.Fence.Suite
  alias Netsplit.Fence.Suite.Peer

  @doc "Intercepts `:os.cmd`, which opens a shell first and only then sends it the command."
  @spec install() :: :ok
  def install, do: Patch.replace(:os, [cmd: 1, cmd: 2], {__MODULE__, :os})

  @doc false
  @spec os(:cmd, [term], function) :: charlist
  def os(:cmd, [command | options], original) do
    case epmd(words(to_string(command))) do
      nil ->
        apply(original, [command | options])

      words ->
        line = Enum.map_join(words, " ", &"'#{String.replace(&1, "'", "'\\''")}'")
        Fence.exempt(fn -> apply(original, [String.to_charlist(line) | options]) end)
    end
  end

  @doc "What to open in place of these arguments of `open_port/2`. Nil for any other program."
  @spec replace(term, list) :: {:ok, term, list} | :refused | nil
  def replace(name, settings) do
    words = command(name, settings)

    cond do
      replaced = epmd(words) ->
        port(replaced, settings)

      peer?(words) ->
        with {:ok, arguments, env} <- Peer.command(tl(words), option(settings, :env)),
             do: port([erl() | arguments], [{:env, env} | :proplists.delete(:env, settings)])

      true ->
        nil
    end
  end

  defp port([program | arguments], settings),
    do:
      {:ok, {:spawn_executable, program},
       [{:args, arguments} | :proplists.delete(:args, settings)]}

  defp option(settings, key), do: :proplists.get_value(key, settings, [])

  defp command({:spawn, line}, _settings), do: words(to_string(line))

  defp command({:spawn_executable, file}, settings) do
    case {Path.basename(to_string(file)), Enum.map(option(settings, :args), &to_string/1)} do
      {shell, ["-c", line]} when shell in ["sh", "bash"] -> words(line)
      {_, arguments} -> [to_string(file) | arguments]
    end
  end

  defp command(_name, _settings), do: []

  @doc """
  The words of a shell line that is one plain command, or else none. It drops a final `&`,
  redirections to /dev/null, and the parentheses of `System.shell/2`.
  """
  @spec words(String.t()) :: [String.t()]
  def words(line) do
    line = Regex.replace(~r/(?:\s*(?:(?: [12&])?[<>] *\/dev\/null|2>&1|&))*\s*\z/, line, "")
    word = ~r/(?:[^\s'"\\;&|<>()`$]|\\.|'[^']*'|"(?:[^"\\`$]|\\.)*+")++/

    cond do
      inner = Regex.run(~r/\A\((.*)\)\z/s, line) -> words(List.last(inner))
      Regex.replace(word, line, "") =~ ~r/[^ \t]/ -> []
      true -> Enum.flat_map(Regex.scan(word, line), fn [text] -> expand(text) end)
    end
  end

  defp expand(word) do
    plain =
      Regex.replace(~r/\\(.)|'([^']*)'|"((?:[^"\\]|\\.)*)"/, word, fn _,
                                                                      escaped,
                                                                      single,
                                                                      double ->
        escaped <> single <> Regex.replace(~r/\\(["\\`$])/, double, "\\1")
      end)

    files = if plain == word and word =~ ~r/\A[^{]*\*[^{]*\z/, do: Path.wildcard(word), else: []
    if files == [], do: [plain], else: files
  end

  # The suite's epmd runs already.
  defp epmd([program | arguments]) do
    cond do
      Path.basename(program) != "epmd" -> nil
      "-daemon" in arguments -> ["/bin/sh", "-c", ":"]
      arguments == ["-names"] -> [erts("epmd"), "-port", "#{Suite.settings().epmd}", "-names"]
      true -> nil
    end
  end

  defp epmd([]), do: nil

  defp peer?([program | arguments]) do
    pairs = Enum.zip([program | arguments], arguments)
    on_path = for directory <- Suite.settings().path, do: Path.join(directory, "erl")

    ({"-user", "peer"} in pairs or {"slave", "slave_start"} in pairs) and
      program in ["erl", erl(), erts("erl"), erts("erlexec") | on_path]
  end

  defp peer?([]), do: false

  defp erl, do: Path.join(:code.root_dir(), "bin/erl")

  defp erts(program) do
    {:ok, [[directory] | _]} = :init.get_argument(:bindir)
    Path.join(directory, program)
  end
end
