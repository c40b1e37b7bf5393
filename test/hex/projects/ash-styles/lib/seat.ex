defmodule Shop.Seat do
  use Ash.Resource, domain: Shop.Stock, data_layer: AshPostgres.DataLayer

  postgres do
    table "seats"
    repo Shop.Repo
  end

  attributes do
    uuid_primary_key :id
    attribute :event_id, :uuid, public?: true
  end

  actions do
    defaults [:read, create: [:event_id]]
  end
end
