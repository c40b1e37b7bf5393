defmodule Netsplit.LocalNode.Endpoints do
  @moduledoc "Serves the project's Phoenix endpoints on ports of this node's own."

  alias Netsplit.LocalNode.Watchers

  @loopback [{127, 0, 0, 1}, {0, 0, 0, 0, 0, 0, 0, 1}]
  @any [{0, 0, 0, 0}, {0, 0, 0, 0, 0, 0, 0, 0}]

  @typedoc "An application, its endpoint, and `:http` or `:https`."
  @type listener :: {atom, module, atom}

  @doc "The first listener gets `port`, and each further one 100 more. Call it before the boot."
  @spec serve([atom], :inet.port_number()) :: [listener]
  def serve(apps, port) do
    configured =
      for app <- apps,
          {endpoint, [{_, _} | _] = settings} <- Enum.sort(Application.get_all_env(app)),
          do: {app, endpoint, settings}

    for {app, endpoint, settings} <- configured,
        [_ | _] = watchers <- [option(settings, :watchers)],
        endpoint?(endpoint),
        do: update(app, endpoint, &Keyword.put(&1, :watchers, Watchers.on_standby(watchers)))

    listeners =
      for {app, endpoint, settings} <- configured,
          scheme <- [:http, :https],
          is_list(option(settings, scheme)) and option(settings, :server) != false,
          endpoint?(endpoint),
          do: {app, endpoint, scheme}

    # The nodes cannot share a socket file.
    {files, listeners} = Enum.split_with(listeners, &match?({:local, _}, ip_of(options_of(&1))))

    for {app, endpoint, scheme} <- files,
        do: update(app, endpoint, &Keyword.put(&1, scheme, false))

    # A listener that reads PORT keeps it.
    listeners = Enum.sort_by(listeners, &(port_of(&1) != "#{port}"))

    moves =
      for {listener, index} <- Enum.with_index(listeners),
          do: {listener, port_of(listener), free_port(listener, port + 100 * index)}

    by_endpoint = Enum.group_by(moves, fn {{app, endpoint, _}, _, _} -> {app, endpoint} end)
    for {{app, endpoint}, own} <- by_endpoint, do: update(app, endpoint, &move(&1, own))

    if listeners != [], do: Application.put_env(:phoenix, :serve_endpoints, true)
    listeners
  end

  @doc "The address of each listener whose endpoint has started."
  @spec urls([listener]) :: [String.t()]
  def urls(listeners) do
    for {_app, endpoint, scheme} <- listeners,
        Process.whereis(endpoint),
        options = endpoint.config(scheme) do
      ip = ip_of(options)
      host = if ip in (@loopback ++ @any), do: "localhost", else: "#{:inet.ntoa(ip)}"
      "#{%URI{scheme: "#{scheme}", host: host, port: option(options, :port)}}"
    end
  end

  defp endpoint?(key),
    do: is_atom(key) and Code.ensure_loaded?(key) and function_exported?(key, :struct_url, 0)

  defp update(app, endpoint, change) do
    settings = change.(Application.get_env(app, endpoint))
    Application.put_env(app, endpoint, settings, persistent: true)
  end

  # Links and allowed origins follow a listener. Any other port in them belongs to a proxy.
  defp move(settings, moves) do
    ports = Map.new(moves, fn {_listener, old, new} -> {old, new} end)
    schemes = Map.new(moves, fn {{_app, _endpoint, scheme}, _old, new} -> {scheme, new} end)

    Enum.map(settings, fn
      {scheme, options} when is_map_key(schemes, scheme) ->
        {scheme, put_port(options, schemes[scheme])}

      {key, url} when key in [:url, :static_url] and is_list(url) ->
        new = url[:port] && ports[text_of(url[:port])]
        {key, if(new, do: put_port(url, new), else: url)}

      {:check_origin, origins} when is_list(origins) ->
        moved = fn old -> "#{Map.get(ports, old, old)}" end
        {:check_origin, Enum.map(origins, &String.replace(&1, ~r/(?<=:)\d+$/, moved))}

      other ->
        other
    end)
  end

  # Each of the three nodes has every third port, so that no two choose the same one.
  defp free_port(listener, first) do
    ips = [ip_of(options_of(listener)) | @loopback]
    Enum.find(first..65_535//3, fn port -> not Enum.any?(ips, &in_use?(&1, port)) end)
  end

  defp in_use?(ip, port) do
    case :gen_tcp.listen(port, ip: ip, reuseaddr: true) do
      {:ok, socket} -> :gen_tcp.close(socket) != :ok
      {:error, reason} -> reason == :eaddrinuse
    end
  end

  defp options_of({app, endpoint, scheme}), do: Application.get_env(app, endpoint)[scheme]
  defp port_of(listener), do: text_of(option(options_of(listener), :port))

  defp ip_of(options) do
    case option(options, :ip) do
      :loopback -> hd(@loopback)
      ip when is_tuple(ip) -> ip
      _any -> hd(@any)
    end
  end

  defp text_of({:system, variable}), do: System.get_env(variable)
  defp text_of(port), do: "#{port}"

  # A listener's options are no keyword list if they have `:inet6`.
  defp option(options, key), do: :proplists.get_value(key, options, nil)
  defp put_port(options, port), do: List.keystore(options, :port, 0, {:port, port})
end
