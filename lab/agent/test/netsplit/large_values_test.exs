defmodule Netsplit.LargeValuesTest do
  use ExUnit.Case, async: true

  alias Netsplit.Record.Arguments

  defmodule User do
    defstruct [:id, :password]
  end

  test "a large upload among the arguments is not printed" do
    upload = :binary.copy(<<255>>, 5_000_000)
    Process.flag(:max_heap_size, 1_000_000)
    assert Arguments.source([%{body: upload}]) == nil
  end

  test "a mail to a struct names only its row" do
    mail = %{to: %User{id: 7, password: "secret"}, subject: "Hello"}
    assert [%{to: "Netsplit.LargeValuesTest.User 7"}] = Netsplit.Outside.mail_rows([mail])
  end
end
