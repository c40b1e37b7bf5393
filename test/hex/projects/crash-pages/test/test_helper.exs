ExUnit.start()
Ecto.Adapters.SQL.Sandbox.mode(Shop.Repo, :manual)
Mox.defmock(Shop.PaymentsMock, for: Shop.Payments)
