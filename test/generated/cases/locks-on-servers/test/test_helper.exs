Process.register(Relay.open_etcd(:etcd), :etcd_link)
Relay.open_etcd(:operator)
ExUnit.start(timeout: 180_000, assert_receive_timeout: 30_000, capture_log: true)
