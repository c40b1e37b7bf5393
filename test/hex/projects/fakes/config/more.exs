import Config

if config_env() == :test do
  config :shop, bank: Shop.FakeBank, lock: Shop.FakeLock, carrier: Shop.Carrier.Sandbox, tax: Shop.FlatTax
end
