defmodule FakesTest do
  use ExUnit.Case
  alias Shop.{Sound, Twice}

  defmodule Sms do
    def send_text(id, options) do
      send(options[:test], {:text, id})
      :ok
    end
  end

  setup do
    :ok = Ecto.Adapters.SQL.Sandbox.checkout(Shop.Repo)
    Shop.FakeBank.pay("p1")
    %{id: Shop.Repo.insert!(%Shop.Order{}).id}
  end

  test "an Agent of the test helper", %{id: id}, do: Twice.charge(id)
  test "a fake among the application's modules", %{id: id}, do: Twice.ship(id)
  test "an effect after the commit", %{id: id}, do: Twice.cancel(id)
  test "an effect that no test reaches", do: Twice.rent("p1")

  test "a fake of this file that sends to the test", %{id: id} do
    Application.put_env(:shop, :sms, {Sms, test: self()})
    on_exit(fn -> Application.delete_env(:shop, :sms) end)
    Twice.text(id)
    assert_received {:text, ^id}
  end

  test "a supervised server as an argument", %{id: id} do
    Twice.print(id, Shop.FakePrinter, start_supervised!(Shop.FakePrinter))
  end

  test "the provider refuses a repeat", %{id: id}, do: Sound.guarded(id)
  test "the provider ignores a repeat", %{id: id}, do: Sound.keyed(id)
  test "a lookup", %{id: id}, do: Sound.looked_up(id)
  test "a computation", %{id: id}, do: Sound.taxed(id)

  test "a lock", %{id: id} do
    start_supervised!(Shop.FakeLock)
    assert Sound.locked(id) == :ok
  end
end
