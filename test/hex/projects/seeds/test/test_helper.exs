ExUnit.start()
4 = Shop.item(0)
Ecto.Adapters.SQL.Sandbox.mode(Shop.Repo, :manual)
