defmodule Netsplit.Fence.Programs do
  @moduledoc """
  The part of the fence at `:erlang.open_port/2`, which starts every program and driver. A program
  cannot be fenced, so it starts only if it is allowed. A `:peer` node is the exception.
  """

  alias Netsplit.{Fence, Files, Patch}
  alias Netsplit.Fence.{Caller, Disk, Exemptions, Network, Peer, Sockets}

  # These drivers access nothing outside, or are checked by `Netsplit.Fence.Network`.
  @harmless_drivers ~w(tcp_inet udp_inet sctp_inet ram_file_drv)

  @doc "Intercepts `:os.cmd`, which opens a shell first and only then sends it the command."
  @spec install() :: :ok
  def install, do: Patch.replace(:os, [cmd: 1, cmd: 2], {__MODULE__, :os})

  @doc "Runs `start`, in which the calling process starts a program for the lab itself."
  @spec for_lab((() -> result)) :: result when result: term
  def for_lab(start) do
    Process.put(__MODULE__, :lab)
    start.()
  after
    Process.delete(__MODULE__)
  end

  @doc false
  @spec os(:cmd, [term], function) :: charlist
  def os(:cmd, [line | _] = arguments, original) do
    if Fence.raised?() and admit(shell_command(text(line)), Caller.starter()) == :refused,
      do: :erlang.error(:eacces)

    apply(original, arguments)
  end

  @doc "Checks a port operation. If blocked, returns the error reason for `:erlang` to raise."
  @spec call(:erts_internal, :open_port | :port_command, [term]) :: term
  def call(:erts_internal, :open_port, [{kind, name} = port, settings])
      when kind in [:spawn, :spawn_executable, :spawn_driver] do
    name = text(name)

    cond do
      kind != :spawn_executable and name in @harmless_drivers ->
        :erts_internal.open_port(port, settings)

      kind == :spawn_driver or (kind == :spawn and driver?(name)) ->
        open(Fence.admit(:open, "run #{first_word(name)}"), first_word(name), port, settings)

      true ->
        start(Caller.starter(), command(kind, name, settings), port, settings)
    end
  end

  def call(:erts_internal, :open_port, [port, settings]),
    do: :erts_internal.open_port(port, settings)

  def call(:erts_internal, :port_command, [port, data, flags]) do
    target = if is_atom(port), do: Process.whereis(port), else: port

    cond do
      not Sockets.may_send?(target) ->
        :badarg

      # The sender waits for the driver's reply.
      Network.drops_command?(target, data) ->
        send(self(), {:inet_reply, target, :ok})
        true

      true ->
        :erts_internal.port_command(port, data, flags)
    end
  end

  # `os/3` has checked the command.
  defp start({:os, _, _, _}, _command, port, settings),
    do: :erts_internal.open_port(port, settings)

  defp start(starter, %{file: file} = command, port, settings) do
    if Peer.start?(starter, file),
      do: Peer.start(settings, &open(Fence.admit(:open, "run #{file}"), file, port, &1)),
      else: open(admit(command, starter), file, port, settings)
  end

  # A report names only the file, because the arguments may contain a secret.
  defp admit(%{file: file, arguments: arguments, shell?: shell?}, starter) do
    exemption = Exemptions.program(starter, [file | arguments])

    cond do
      exemption == :always or Process.get(__MODULE__) == :lab ->
        :permitted

      exemption == :allowed or allowed?(file) or (shell? and allowed?("/bin/sh")) ->
        Fence.admit(:open, "run #{file}")

      true ->
        Fence.block("run #{file}", %{program: Path.basename(file)})
    end
  end

  defp allowed?(file) do
    Enum.any?(Fence.settings().programs, fn
      "/" <> _ = path -> file =~ "/" and real_path(path) == real_path(file)
      name -> name == Path.basename(file)
    end)
  end

  # A symlink's own name counts: one file may hold many programs, as BusyBox does.
  defp real_path(file), do: Files.real(Disk.resolve_path(file, false))

  defp command(:spawn, line, _settings), do: shell_command(line)

  defp command(:spawn_executable, file, settings) do
    arguments = Enum.map(:proplists.get_value(:args, settings, []), &text/1)
    %{file: Files.real(file), arguments: arguments, shell?: false}
  end

  # Only a line of plain words is known to start one program. Any other needs the shell itself.
  defp shell_command(line) do
    if line =~ ~r/\A *[\w.\/+-]+( [\w@%+=:,.\/ -]*)?\z/ do
      [file | arguments] = String.split(line)
      %{file: Files.real(file), arguments: arguments, shell?: true}
    else
      %{file: "/bin/sh", arguments: [], shell?: true}
    end
  end

  defp driver?(name) do
    {:ok, drivers} = :erl_ddll.loaded_drivers()
    first_word(name) in Enum.map(drivers, &text/1)
  end

  defp open(:refused, _name, _port, _settings), do: :eacces

  defp open(verdict, name, port, settings) do
    result =
      with reply when is_reference(reply) <- :erts_internal.open_port(port, settings),
           do: receive(do: ({^reply, result} -> result))

    if verdict == :boot and is_port(result),
      do: Sockets.opened_at_boot(result, "send to the program #{name}")

    result
  end

  defp first_word(line), do: hd(String.split(line, " "))

  defp text(name) when is_list(name) or is_binary(name) or is_atom(name), do: to_string(name)
  defp text(name), do: inspect(name)
end
