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

  def count_twice(counter), do: counter |> Shop.Counter.add!() |> Shop.Counter.add!()
end
