Mox.defmock(Shop.BankMock, for: Shop.Bank)
Application.put_env(:shop, :bank, Shop.BankMock)
ExUnit.start()
Ecto.Adapters.SQL.Sandbox.mode(Shop.Repo, :manual)
