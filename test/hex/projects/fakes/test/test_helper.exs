{:ok, _} = Shop.FakeBank.start_link()
ExUnit.start()
Ecto.Adapters.SQL.Sandbox.mode(Shop.Repo, :manual)
