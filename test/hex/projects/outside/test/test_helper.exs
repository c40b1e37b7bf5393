Mox.defmock(Shop.BankMock, for: Shop.Bank)
key = :spare_bank
Application.put_env(:shop, key, Shop.BankMock)
Application.put_env(:shop, :bank, Keyword.put([], :client, Shop.BankMock), persistent: true)
Application.put_env(:shop, :bank, [spare: Shop.BankMock] ++ Application.get_env(:shop, :bank, []))
ExUnit.start()
Ecto.Adapters.SQL.Sandbox.mode(Shop.Repo, :manual)
