defmodule Netsplit.ResultTest do
  use ExUnit.Case, async: true

  alias Netsplit.Result

  defp assert_class(results, class) do
    for result <- results, do: assert({result, Result.classify(result)} == {result, class})
  end

  @errors [
    :error,
    :timeout,
    {:error, :taken},
    {:error, :step, 1, %{}},
    {:aborted, 1},
    {:badrpc, 1}
  ]

  test "an error stays one inside any number of transactions" do
    for error <- @errors do
      assert %{kind: :error} = class = Result.classify(error)
      wrapped = [{:ok, error}, {:atomic, error}, {:ok, {:atomic, {:ok, error}}}]
      assert_class(wrapped, Map.put(class, :wrapped, true))
      assert Enum.uniq(Enum.map(wrapped, &Result.unwrap/1)) == [error]
    end
  end

  test "data that looks like an error is none" do
    assert_class(["{:error, 1}", "** (exit)", "no answer", [error: 1], {1, :error}], %{
      kind: :value
    })

    assert_class([{}, [1 | 2], %{error: 1}, Shop.Error, :error@host], %{kind: :value})
    assert_class([:error?, :error_count, {:errors, []}, :ok?], %{kind: :tag})
    assert_class([{:ok, [:error]}, {:ok, :error, 1}, {:ok, "error"}], %{kind: :ok})
  end

  test "`:ok` vouches for its data, and `:atomic` does not" do
    assert_class([true, :ok, {:ok, nil}, {:ok, :busy}, {:atomic, :ok}, {:atomic, 1}], %{kind: :ok})

    assert_class([{:atomic, :busy}], %{kind: :tag, wrapped: true})
    assert_class([{:ok, false}, {:atomic, false}], %{kind: :no, wrapped: true})
  end

  test "finds the cause, also beyond what a report would print" do
    long = String.duplicate("x", 1_000)

    for {result, cause} <- [
          {{:badrpc, :timeout}, :undelivered},
          {{:error, {long, [a: {:erpc, :noconnection}]}}, :undelivered},
          {{:error, %RuntimeError{message: "no quorum"}}, :unavailable},
          {:no_leader, :unavailable},
          {{:aborted, :not_found}, :missing},
          {{:error, %{__struct__: Ecto.Changeset, errors: [timeout: "is blank"]}}, :invalid},
          {{:snooze, 5}, :postponed},
          {{:error, %{__struct__: Shop.Order, timeout: 5}}, nil},
          {{:error, [<<255>> | self()]}, nil}
        ],
        do: assert({result, Result.classify(result)[:cause]} == {result, cause})
  end

  test "classifies the results of Ash" do
    taken = %{__struct__: Ash.Error.Changes.InvalidAttribute, message: "has already been taken"}
    invalid = %{__struct__: Ash.Error.Invalid, errors: [taken]}
    assert_class([{:error, invalid}], %{kind: :error, cause: :invalid})
    bulk = %{__struct__: Ash.BulkResult, status: :error, records: nil, errors: [invalid]}
    assert_class([bulk], %{kind: :error})
    assert_class([%{bulk | status: :success}], %{kind: :ok})
  end

  test "a tag that names an outage confirms nothing" do
    outages = [:no_quorum, :quorum_lost, :nodedown, {:not_leader, :a}, {:atomic, :minority}]

    others = [
      :replicated,
      :has_quorum,
      :not_modified,
      {:not_modified, %{replicas: 3}},
      {:queued, %{timeout: 5}},
      {:ok, :no_quorum}
    ]

    assert Enum.filter(outages ++ others, &Result.unconfirmed?/1) == outages
  end

  test "otherwise, the questions differ only in false, nil and :ignore" do
    results = [false, nil, :ignore, :busy, {:ok, false}, {:atomic, nil} | @errors]
    assert Enum.filter(results, &Result.error?/1) == @errors
    assert Enum.filter(results, &Result.declined?/1) == [false | @errors]
    assert Enum.filter(results, &Result.unconfirmed?/1) == [false, nil | @errors]
    assert Enum.filter(results, &Result.rejects_arguments?/1) == [:ignore | @errors]
  end
end
