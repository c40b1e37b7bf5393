defmodule Netsplit.Drill.StoreTest do
  use ExUnit.Case, async: true

  import Netsplit.Drill.Store

  test "only a clear success acknowledges a put" do
    for answer <- [:ok, true, 7, :abcast, {:ok, 7}, {:atomic, :ok}, {:ok, :ok, {:kv, :a}}],
        do: assert(put_outcome(answer) == %{answer: inspect(answer)})

    for answer <- [nil, false, :not_leader, {:unknown, :timeout}, {:ok, {:error, :full}, :a}],
        do: assert(%{failure: _} = put_outcome(answer))
  end

  test "a get returns an integer, nil or a failure" do
    for answer <- [7, {:ok, 7}], do: assert(get_outcome(answer) == %{value: 7})
    for answer <- [nil, {:ok, nil}], do: assert(get_outcome(answer) == %{})

    for answer <- [:error, {:error, :gone}, {:timeout, :a}, {:badrpc, :nodedown}, :no_quorum],
        do: assert(%{invalid: false} = get_outcome(answer))

    assert %{isMissing: true, failure: _} = get_outcome({:error, :not_found})
    refute get_outcome({:error, :timeout})[:isMissing]

    for answer <- [:ok, "7", 7.0, [7], {:ok, {1, 7}}, {:ok, 7, :a}],
        do: assert(%{invalid: true} = get_outcome(answer))
  end
end
