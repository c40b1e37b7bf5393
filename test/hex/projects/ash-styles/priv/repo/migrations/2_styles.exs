defmodule Shop.Repo.Migrations.Styles do
  use Ecto.Migration

  def change do
    for parameters <- ["json_data jsonb", "json_data jsonb, type_signal ANYCOMPATIBLE"] do
      execute """
      CREATE FUNCTION ash_raise_error(#{parameters})
      RETURNS #{if parameters =~ ",", do: "ANYCOMPATIBLE", else: "BOOLEAN"} AS $$
      BEGIN RAISE EXCEPTION 'ash_error: %', json_data::text; END;
      $$ LANGUAGE plpgsql STABLE
      """
    end

    tables = [
      accounts: [balance: :bigint, version: :bigint, org: :text],
      members: [email: :text, role: :text],
      vouchers: [state: :text],
      events: [capacity: :bigint],
      seats: [event_id: :uuid],
      counters: [value: :bigint]
    ]

    for {name, columns} <- tables do
      create table(name, primary_key: false) do
        add :id, :uuid, primary_key: true
        for {column, type} <- columns, do: add(column, type)
      end
    end
  end
end
