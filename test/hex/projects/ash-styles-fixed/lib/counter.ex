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

    # Called with an id, an `atomic_update` of AshPostgres 2.12 reads the old value in a subquery without a lock.
    update :add do
      require_atomic? false
      change get_and_lock_for_update()

      change before_action(fn it, _ ->
               Ash.Changeset.force_change_attribute(it, :value, it.data.value + 1)
             end)
    end

    update :double do
      require_atomic? false
      change get_and_lock_for_update()

      change before_action(fn it, _ ->
               Ash.Changeset.force_change_attribute(it, :value, it.data.value * 2)
             end)
    end

    update :reset do
      change set_attribute(:value, 0)
    end
  end
end
