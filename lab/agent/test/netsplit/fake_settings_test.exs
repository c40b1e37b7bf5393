defmodule Netsplit.Record.Fakes.SettingsTest do
  use ExUnit.Case, async: true

  alias Netsplit.Record.Fakes.Settings

  defmodule Repo, do: def(get_dynamic_repo, do: __MODULE__)
  defmodule TeslaClient, do: def(__adapter__, do: nil)
  defmodule Endpoint, do: def(__sockets__, do: [])
  defmodule Mailer, do: def(deliver(_mail), do: :ok)

  test "the settings of a Repo, an endpoint, Oban or a framework name no fake" do
    assert Settings.candidates([
             {:shop, Repo, types: Shop.Types},
             {:shop, Endpoint, render_errors: [formats: [json: Shop.Errors]]},
             {:shop, Oban, peer: Shop.Peer},
             {:postgrex, :json_library, Shop.Json},
             {:elixir, :time_zone_database, Shop.Zones}
           ]) == []
  end

  test "the application's own settings, and those of mailers and HTTP clients, may name one" do
    settings = [
      {:shop, :bank, Shop.FakeBank},
      {:shop, Mailer, adapter: Shop.FakeMail},
      {:shop, Shop.Missing.Repo, client: Shop.FakeGit},
      {:tesla, TeslaClient, adapter: Shop.FakePayments},
      {:tesla, :adapter, Shop.FakeHttp}
    ]

    assert Settings.candidates(settings) == Enum.map(settings, &elem(&1, 2))
  end
end
