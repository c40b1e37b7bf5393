defmodule Netsplit.Explore.Effects do
  @moduledoc """
  Explains why a function is unsafe to try: it can reach mail, HTTP, a socket or a port, or
  control its node. `Netsplit.Fence` is not enough, since it does not block connections or ports
  that are already open.
  """

  alias Netsplit.Explore.Graph

  @mail_modules [Swoosh.Mailer, Bamboo.Mailer, :gen_smtp_client]
  @http_modules [
    Req,
    Finch,
    HTTPoison,
    HTTPoison.Base,
    Tesla,
    Mint.HTTP,
    :httpc,
    :hackney,
    :ibrowse
  ]
  @socket_modules [:ssh_connection, :ssh_sftp, :ftp, :eldap]
  @unsafe_functions [
    {"a socket",
     Map.new([:gen_tcp, :gen_udp, :gen_sctp, :ssl, :socket], &{&1, [:send, :sendto, :sendmsg]})},
    {"a port", %{Port => [:command], :erlang => [:port_command]}},
    {"the control of its node",
     %{
       System => [:halt, :stop, :restart],
       Node => [:connect, :disconnect, :stop, :set_cookie],
       Application => [:stop],
       :init => [:stop, :restart, :reboot],
       :erlang => [:halt, :disconnect_node, :set_cookie]
     }}
  ]

  @spec unsafe_reason(Graph.function_name()) :: String.t() | nil
  def unsafe_reason(function) do
    function
    |> Graph.reachable(&outside_resource/1)
    |> Enum.sort_by(&{elem(&1, 0), &1})
    |> Enum.find_value(
      &(outside_resource(&1) && "it can reach #{outside_resource(&1)} (#{format_graph_node(&1)})")
    )
  end

  defp outside_resource(node)
       when elem(node, 0) in [:call, :module] and elem(node, 1) in @mail_modules,
       do: "mail"

  defp outside_resource(node)
       when elem(node, 0) in [:call, :module] and elem(node, 1) in @http_modules,
       do: "an HTTP client"

  defp outside_resource({:call, module, _}) when module in @socket_modules, do: "a socket"

  defp outside_resource({:call, module, name}),
    do:
      Enum.find_value(@unsafe_functions, fn {what, names} ->
        name in (names[module] || []) && what
      end)

  defp outside_resource(_node), do: nil

  defp format_graph_node({:call, module, name}), do: "#{inspect(module)}.#{name}"
  defp format_graph_node({:module, module}), do: inspect(module)
end
