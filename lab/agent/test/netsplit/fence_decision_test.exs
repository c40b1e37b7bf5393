defmodule Netsplit.FenceDecisionTest do
  use ExUnit.Case, async: true

  alias Netsplit.Fence.Decision

  defp decide(access, facts) do
    usual = %{phase: :running, trial: :none, needed: 0, used: 1}
    flags = %{passed?: false, busy?: false, made_up?: true}
    Decision.decide(access, Enum.into(facts, Map.merge(usual, flags)))
  end

  test "a later boot may open what the first one did, as often, and nothing else may" do
    assert decide(:open, phase: :first_boot) == :need

    for phase <- [:boot, :settling] do
      assert decide(:open, phase: phase, needed: 2, used: 2) == :repeat
      assert decide(:open, phase: phase, needed: 2, used: 3) == :refuse
    end

    assert decide(:open, needed: 2) == :refuse
  end

  test "only a boot writes" do
    assert Enum.map([:first_boot, :boot, :settling, :running], &decide(:write, phase: &1)) ==
             [:permit, :permit, :refuse, :refuse]
  end

  test "a named function opens its targets, but a boot during its trial does not" do
    for access <- [:open, :send, :write] do
      assert decide(access, trial: :passing) == :pass
      assert decide(access, trial: :passing, phase: :settling) == :refuse
      assert decide(access, trial: :fenced, passed?: true) == :permit
    end
  end

  test "a made-up call sends on a boot's socket only if the idle application does" do
    assert decide(:send, trial: :fenced, needed: 1) == :refuse
    assert decide(:send, trial: :fenced, made_up?: false) == :permit
    assert decide(:send, trial: :idle) == :busy
    assert decide(:send, trial: :resting) == :refuse
    assert decide(:send, trial: :fenced, busy?: true) == :permit
  end
end
