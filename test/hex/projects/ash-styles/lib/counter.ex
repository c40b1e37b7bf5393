defmodule Shop.Counter do
  use Ash.Resource, domain: Shop.Stock, data_layer: AshPostgres.DataLayer

  postgres do
    table "counters"
    repo Shop.Repo
  end

  attributes do
    uuid_primary_key :id
    attribute :value, :integer, default: 1, public?: true
  end

  code_interface do
    define :add
  end

  actions do
    defaults [:read, :destroy, create: [:value]]

    update :add do
      change atomic_update(:value, expr(value + 1))
    end

    update :double do
      require_atomic? false
      change fn it, _ -> Ash.Changeset.change_attribute(it, :value, it.data.value * 2) end
    end

    update :reset do
      change set_attribute(:value, 0)
    end
  end
end
