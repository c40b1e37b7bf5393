defmodule MyApp.Schema do
  @moduledoc """
  Gives a schema ids that each node generates independently: they never collide, and they sort by
  time, to the millisecond. A foreign key to one needs `references(:orders, type: :uuid)`.

      use MyApp.Schema

  In migrations: `create table(:orders, primary_key: false)` with `add :id, :uuid, primary_key: true`.
  """

  defmacro __using__(_options) do
    quote do
      use Ecto.Schema
      @primary_key {:id, Ecto.UUID, autogenerate: [version: 7]}
      @foreign_key_type Ecto.UUID
    end
  end
end
