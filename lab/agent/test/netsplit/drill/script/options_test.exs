defmodule Netsplit.Drill.Script.OptionsTest do
  use ExUnit.Case, async: true

  import Netsplit.Drill.Script.Options, only: [read: 2]

  test "a cut is noticed by default, unless it has traffic" do
    assert read(:cut, []) == {:ok, %{noticed: true, traffic: false}}
    assert read(:cut, silent: true) == {:ok, %{noticed: false, traffic: false}}
    assert read(:cut, traffic: false) == {:ok, %{noticed: true, traffic: false}}
    assert read(:cut, traffic: true) == {:ok, %{noticed: false, traffic: true}}
    assert read(:cut, traffic: true, noticed: [:b]) == {:ok, %{noticed: [:b], traffic: true}}
  end

  test "a wrong option is refused with the right one" do
    for {step, options, right} <- [
          {:cut, [traffic: 1], "`traffic: true`"},
          {:cut, [trafic: true], "`traffic:`"},
          {:cut_link, [noticed: true], "`traffic: true`"},
          {:restart, [disk: :full], "`disk: :empty`"},
          {:restart, :b, "a list of nodes"}
        ] do
      assert {:error, text} = read(step, options)
      assert text =~ right
      assert text =~ "not #{inspect(options)}."
    end
  end
end
