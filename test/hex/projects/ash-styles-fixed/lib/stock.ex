defmodule Shop.Stock do
  use Ash.Domain

  resources do
    resource Shop.Account do
      define :withdraw, args: [:amount]
    end

    resource Shop.Counter
    resource Shop.Event
    resource Shop.Member
    resource Shop.Seat
    resource Shop.Voucher
  end

  def pay_fee(account, options), do: withdraw!(account, 1, options).balance

  def count_twice(counter) do
    {:ok, counter} =
      Shop.Repo.transaction(fn -> counter |> Shop.Counter.add!() |> Shop.Counter.add!() end)

    counter
  end
end
