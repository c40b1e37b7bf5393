defmodule Shop.Voucher do
  use Ecto.Schema

  schema "vouchers" do
    field(:used_by, :string)
  end
end

defmodule Shop.Vouchers do
  def redeem(code, who) do
    case Shop.Repo.get!(Shop.Voucher, code) do
      %{used_by: nil} = v -> v |> Ecto.Changeset.change(used_by: who) |> Shop.Repo.update()
      _ -> {:error, :used}
    end
  end
end
