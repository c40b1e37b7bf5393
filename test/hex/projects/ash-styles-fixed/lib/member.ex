defmodule Shop.Member do
  use Ash.Resource, domain: Shop.Stock, data_layer: AshPostgres.DataLayer

  postgres do
    table "members"
    repo Shop.Repo
  end

  attributes do
    uuid_primary_key :id
    attribute :email, :ci_string, public?: true
    attribute :role, :atom
  end

  calculations do
    calculate :admin?, :boolean, expr(role == :admin)
  end

  identities do
    identity :unique_email, [:email]
  end

  actions do
    defaults [:read, :destroy]

    create :register do
      accept [:email]
      validate Shop.Member.Unused
    end
  end
end
