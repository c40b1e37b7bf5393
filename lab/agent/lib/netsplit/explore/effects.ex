defmodule Netsplit.Explore.Effects do
  @moduledoc """
  Finds the reason why a function is unsafe to try: it can use an already open connection or port,
  or control its node. `Netsplit.Fence` blocks only new connections and programs.
  """

  alias Netsplit.Explore.Graph

  @mail [Swoosh.Mailer, Bamboo.Mailer, :gen_smtp_client]
  @http [Req, Finch, HTTPoison, HTTPoison.Base, Tesla, Mint.HTTP, :httpc, :hackney, :ibrowse]
  @sockets [:ssh_connection, :ssh_sftp, :ftp, :eldap]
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

  @spec of(Graph.function_name()) :: String.t() | nil
  def of(function) do
    function
    |> Graph.reachable(&outside_resource/1)
    |> Enum.sort_by(&{elem(&1, 0), &1})
    |> Enum.find_value(
      &(outside_resource(&1) && "it can reach #{outside_resource(&1)} (#{name(&1)})")
    )
  end

  defp outside_resource(node) when elem(node, 0) in [:call, :module] and elem(node, 1) in @mail,
    do: "mail"

  defp outside_resource(node) when elem(node, 0) in [:call, :module] and elem(node, 1) in @http,
    do: "an HTTP client"

  defp outside_resource({:call, module, _}) when module in @sockets, do: "a socket"

  defp outside_resource({:call, module, name}),
    do:
      Enum.find_value(@unsafe_functions, fn {what, names} ->
        name in (names[module] || []) && what
      end)

  defp outside_resource(_node), do: nil

  defp name({:call, module, name}), do: "#{inspect(module)}.#{name}"
  defp name({:module, module}), do: inspect(module)
end
