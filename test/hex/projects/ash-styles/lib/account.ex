defmodule Shop.Account do
  use Ash.Resource,
    domain: Shop.Stock,
    data_layer: AshPostgres.DataLayer,
    authorizers: [Ash.Policy.Authorizer]

  postgres do
    table "accounts"
    repo Shop.Repo
  end

  multitenancy do
    strategy :attribute
    attribute :org
  end

  attributes do
    uuid_primary_key :id
    attribute :balance, :integer, public?: true
    attribute :version, :integer, default: 1
    attribute :org, :string
  end

  policies do
    policy always() do
      authorize_if actor_attribute_equals(:admin?, true)
    end
  end

  actions do
    defaults [:read, create: [:balance]]

    update :withdraw do
      require_atomic? false
      argument :amount, :integer

      change fn changeset, _ ->
        balance = changeset.data.balance - changeset.arguments.amount
        Ash.Changeset.change_attribute(changeset, :balance, balance)
      end
    end
  end
end
