/** An application with two node-local stores: login codes, and a cache for which `check` offers an edit. */
import { mixExs } from './lab';

export const twoNodesProject = {
  'mix.exs': mixExs('shop', { application: 'mod: {Shop, []}' }),
  'lib/shop.ex': `defmodule Shop do
  def start(_type, _arguments) do
    :ets.new(:codes, [:named_table, :public])
    Shop.Plans.setup()
    Supervisor.start_link([], strategy: :one_for_one)
  end
end
`,
  'lib/codes.ex': `defmodule Shop.Codes do
  def issue(email, code), do: :ets.insert(:codes, {email, code})
  def redeem?(email, code), do: :ets.lookup(:codes, email) == [{email, code}]
end
`,
  'lib/plans.ex': `defmodule Shop.Plans do
  def setup, do: :ets.new(:plans, [:named_table, :public])

  def get(id) do
    case :ets.lookup(:plans, id) do
      [{_, plan}] ->
        plan

      [] ->
        plan = Shop.Repo.get(Shop.Plan, id)
        :ets.insert(:plans, {id, plan})
        plan
    end
  end

  def rename(id, name) do
    Shop.Repo.insert(%Shop.Plan{id: id, name: name})
    :ets.delete(:plans, id)
  end
end
`,
  // A minimal Ecto stub, so that `check` recognises database rows. Both nodes share these rows.
  'lib/schema.ex': `defmodule Ecto.Schema do
  defmacro __using__(_), do: quote(do: import(Ecto.Schema))
  defmacro schema(_table, _fields), do: quote(do: defstruct([:id, :name]))
end
`,
  'lib/repo.ex': `defmodule Shop.Plan do
  use Ecto.Schema
  schema "plans", do: field(:name, :string)
end

defmodule Shop.Repo do
  def get(_schema, id), do: Agent.get(rows(), & &1[id])
  def insert(row), do: Agent.update(rows(), &Map.put(&1, row.id, row))

  defp rows do
    Agent.start(fn -> %{} end, name: {:global, __MODULE__})
    {:global, __MODULE__}
  end
end
`,
  'test/test_helper.exs': 'ExUnit.start()\n',
  'test/codes_test.exs': `defmodule CodesTest do
  use ExUnit.Case

  test "redeems a code" do
    code = System.unique_integer([:positive])
    Shop.Codes.issue("ann", code)
    assert Shop.Codes.redeem?("ann", code)
  end
end
`,
  'test/plans_test.exs': `defmodule PlansTest do
  use ExUnit.Case

  test "renames a plan" do
    id = System.unique_integer([:positive])
    Shop.Plans.rename(id, "old")
    assert Shop.Plans.get(id).name == "old"
    Shop.Plans.rename(id, "new")
    assert Shop.Plans.get(id).name == "new"
  end
end
`,
};
