Mox.defmock(Shop.BankMock, for: Shop.Bank)
Application.put_env(:shop, :bank, [client: Shop.BankMock], persistent: true)
ExUnit.start()
Ecto.Adapters.SQL.Sandbox.mode(Shop.Repo, :manual)
