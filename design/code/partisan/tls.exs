import Config

# Partisan with mutual TLS. `CLUSTER_DNS` must resolve to every node's `NODE_IP`.
# Outside production, and in a migration, a node runs alone on the loopback interface.
if config_env() == :prod and System.get_env("RELEASE_COMMAND") != "eval" do
  ip = System.fetch_env!("NODE_IP")
  name = :"my_app@#{ip}"

  # Partisan prefers the name of distributed Erlang, and peers reject a name that they do not expect.
  if Node.alive?() and node() != name,
    do: raise("set RELEASE_DISTRIBUTION=none, or =name with RELEASE_NODE=#{name}")

  tls = [
    certfile: System.fetch_env!("CLUSTER_CERTFILE"),
    keyfile: System.fetch_env!("CLUSTER_KEYFILE"),
    cacertfile: System.fetch_env!("CLUSTER_CACERTFILE"),
    verify: :verify_peer
  ]

  config :partisan,
    peer_service_manager: :partisan_hyparview_peer_service_manager,
    hyparview: [active_max_size: 7, active_min_size: 4, passive_max_size: 30],
    name: name,
    listen_addrs: ["#{ip}:10200"],
    # The port that discovery assumes. Partisan 5.0.3 overwrites `listen_port` with a random one.
    peer_port: 10_200,
    tls: true,
    tls_server_options: [fail_if_no_peer_cert: true] ++ tls,
    # Host names are not checked: any certificate of the CA admits a node, so sign nothing else with it.
    tls_client_options: [server_name_indication: :disable] ++ tls,
    peer_discovery: [
      enabled: true,
      type: :partisan_peer_discovery_dns,
      timeout: 2_000,
      config: %{record_type: :a, query: System.fetch_env!("CLUSTER_DNS"), node_basename: "my_app"}
    ]
else
  config :partisan, peer_ip: {127, 0, 0, 1}
end
