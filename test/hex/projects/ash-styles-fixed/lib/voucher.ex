defmodule Shop.Voucher do
  use Ash.Resource, domain: Shop.Stock, data_layer: AshPostgres.DataLayer

  postgres do
    table "vouchers"
    repo Shop.Repo
  end

  attributes do
    uuid_primary_key :id
    attribute :state, :atom, default: :open
  end

  actions do
    defaults [:read]

    update :redeem do
      require_atomic? false
      validate attribute_equals(:state, :open)
      change filter(expr(state == :open))
      change set_attribute(:state, :redeemed)
    end
  end
end
