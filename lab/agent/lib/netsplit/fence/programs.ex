defmodule Netsplit.Fence.Programs do
  @moduledoc """
  The part of the fence at `:erlang.open_port/2`, which starts every program and driver. A program
  cannot be fenced. It gets the paths of diverted files, and `Netsplit.Fence.Proxy`.
  """

  alias Netsplit.{Fence, Patch}
  alias Netsplit.Fence.{Disk, Network, Proxy}

  # These drivers access nothing outside, or are checked by `Netsplit.Fence.Network`.
  @harmless_drivers ~w(tcp_inet udp_inet sctp_inet ram_file_drv)

  @doc "Intercepts `:os.cmd`, which opens a shell first and only then sends it the command."
  @spec install() :: :ok
  def install, do: Patch.replace(:os, [cmd: 1, cmd: 2], {__MODULE__, :os})

  @doc false
  @spec os(:cmd, [term], function) :: charlist
  def os(:cmd, [command | options], original),
    do: apply(original, [Disk.for_program(command) | options])

  @doc "Checks a port operation. If blocked, returns the error reason for `:erlang` to raise."
  @spec call(:erts_internal, :open_port | :port_command, [term]) :: term
  def call(:erts_internal, :open_port, [name, settings]) do
    case if(harmless?(name), do: :harmless, else: Fence.admit("run #{program_name(name)}")) do
      :harmless -> :erts_internal.open_port(name, settings)
      :refused -> :eacces
      :permitted -> open_program(name, settings)
      :boot -> track_boot_port(open_program(name, settings), name)
    end
  end

  def call(:erts_internal, :port_command, [port, data, flags]) do
    target = if is_atom(port), do: Process.whereis(port), else: port

    cond do
      not Fence.may_send?(target) ->
        :badarg

      # The sender waits for the driver's reply.
      Network.drops_command?(target, data) ->
        send(self(), {:inet_reply, target, :ok})
        true

      true ->
        :erts_internal.port_command(port, data, flags)
    end
  end

  defp open_program({kind, name}, settings) when kind in [:spawn, :spawn_executable] do
    confined =
      for setting <- :proplists.delete(:env, settings) do
        case setting do
          {:args, words} -> {:args, Enum.map(words, &Disk.for_program/1)}
          {:cd, directory} -> {:cd, Disk.for_program(directory)}
          other -> other
        end
      end

    env = :proplists.get_value(:env, settings, []) ++ Proxy.environment()
    :erts_internal.open_port({kind, Disk.for_program(name)}, [{:env, env} | confined])
  end

  defp open_program(name, settings), do: :erts_internal.open_port(name, settings)

  defp track_boot_port(reply, name) when is_reference(reply),
    do: receive(do: ({^reply, result} -> track_boot_port(result, name)))

  defp track_boot_port(port, name) do
    if is_port(port),
      do: Fence.track_boot_socket(port, "send to the program #{program_name(name)}")

    port
  end

  defp harmless?({:fd, _, _}), do: true

  defp harmless?({kind, name}) do
    (kind != :spawn_executable and name_to_string(name) in @harmless_drivers) or
      Process.info(self(), :registered_name) == {:registered_name, :inet_gethost_native} or
      match?({:inet_gethost_native, _, _}, Process.get(:"$initial_call"))
  end

  defp harmless?(_name), do: false

  defp program_name({:spawn_executable, file}), do: Netsplit.Files.real(name_to_string(file))
  # Keep only the program name, because the arguments may contain a secret.
  defp program_name({_, command}),
    do: Enum.find(String.split(name_to_string(command)), &(not (&1 =~ "=")))

  defp program_name(name), do: name_to_string(name)

  defp name_to_string(name) when is_list(name), do: List.to_string(name)
  defp name_to_string(name) when is_binary(name), do: name
  defp name_to_string(name) when is_atom(name), do: Atom.to_string(name)
  defp name_to_string(name), do: inspect(name)
end
