defmodule Netsplit.Fence.Programs do
  @moduledoc """
  The part of the fence at `:erlang.open_port/2`, which starts every program and driver.
  """

  alias Netsplit.Fence
  alias Netsplit.Fence.Suite

  # These drivers access nothing outside, or are checked by `Netsplit.Fence.Network`.
  @harmless_drivers ~w(tcp_inet udp_inet sctp_inet ram_file_drv)

  @doc "Checks a port operation. If blocked, returns the error reason for `:erlang` to raise."
  @spec call(:erts_internal, :open_port | :port_command, [term]) :: term
  def call(:erts_internal, :open_port, [name, settings]) do
    case admit(name, settings) do
      :refused -> :eacces
      :permitted -> :erts_internal.open_port(name, settings)
      :boot -> track_boot_port(:erts_internal.open_port(name, settings), name)
      {:ok, name, settings} -> :erts_internal.open_port(name, settings)
    end
  end

  def call(:erts_internal, :port_command, [port, data, flags]) do
    if Fence.may_send?(if is_atom(port), do: Process.whereis(port), else: port),
      do: :erts_internal.port_command(port, data, flags),
      else: :badarg
  end

  defp admit(name, settings) do
    cond do
      harmless?(name) -> :permitted
      replaced = Suite.role() && Suite.Commands.replace(name, settings) -> replaced
      true -> Fence.admit("run #{program_name(name)}", true)
    end
  end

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
