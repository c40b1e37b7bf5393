defmodule Netsplit.Drill.Script.OptionsTest do
  use ExUnit.Case, async: true

  import Netsplit.Drill.Script.Options, only: [read: 3]

  test "a cut is noticed by default, unless it has traffic" do
    assert read(:cut, [], 4) == {:ok, %{noticed: true, traffic: false}}
    assert read(:cut, [silent: true], 4) == {:ok, %{noticed: false, traffic: false}}
    assert read(:cut, [traffic: false], 5) == {:ok, %{noticed: true, traffic: false}}
    assert read(:cut, [traffic: true], 5) == {:ok, %{noticed: false, traffic: true}}
    assert read(:cut, [traffic: true, noticed: [:b]], 5) == {:ok, %{noticed: [:b], traffic: true}}
  end

  test "traffic needs version 5" do
    assert {:error, text} = read(:cut, [noticed: false, traffic: true], 4)
    assert text =~ "needs `version 5`"
  end

  test "a wrong option is refused with the right one" do
    for {step, options, right} <- [
          {:cut, [traffic: 1], "`traffic: true`"},
          {:cut, [trafic: true], "`traffic:`"},
          {:cut_link, [noticed: true], "`traffic: true`"},
          {:restart, [disk: :full], "`disk: :empty`"},
          {:restart, :b, "a list of nodes"}
        ] do
      assert {:error, text} = read(step, options, 5)
      assert text =~ right
      assert text =~ "not #{inspect(options)}."
    end
  end
end
