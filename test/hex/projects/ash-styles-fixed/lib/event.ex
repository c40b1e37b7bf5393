defmodule Shop.Event do
  use Ash.Resource, domain: Shop.Stock, data_layer: AshPostgres.DataLayer

  postgres do
    table "events"
    repo Shop.Repo
  end

  attributes do
    uuid_primary_key :id
    attribute :capacity, :integer
  end

  relationships do
    has_many :seats, Shop.Seat
  end

  aggregates do
    count :taken, :seats
  end

  actions do
    defaults [:read]

    action :book do
      transaction? true
      argument :id, :uuid

      run fn input, _ ->
        Ash.get!(__MODULE__, input.arguments.id, lock: :for_update)
        event = Ash.get!(__MODULE__, input.arguments.id, load: :taken)

        if event.taken < event.capacity,
          do: with({:ok, _} <- Ash.create(Shop.Seat, %{event_id: event.id}), do: :ok),
          else: {:error, "sold out"}
      end
    end
  end
end
