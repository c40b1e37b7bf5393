defmodule Netsplit.Race.StatementTest do
  use ExUnit.Case, async: true

  alias Netsplit.Race.Statement

  test "a step names the row lock that its statement takes" do
    for lock <- ["FOR UPDATE", "FOR NO KEY UPDATE"] do
      step = Statement.describe(~s(SELECT 1 FROM "stock" WHERE id = $1 #{lock}))
      assert {step.effect, step.label} == {:lock, "SELECT stock #{lock}"}
    end
  end
end
