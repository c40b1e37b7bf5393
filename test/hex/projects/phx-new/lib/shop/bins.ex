defmodule Shop.Bins do
  alias Shop.{Bin, Mailer, Repo}

  @spec restock(integer) :: {:ok, term} | {:error, term}
  def restock(id) do
    with {:ok, _bin} <- add(id) do
      [from: "shop@example.com", to: "stock@example.com", subject: "Restocked"]
      |> Swoosh.Email.new()
      |> Mailer.deliver()
    end
  end

  defp add(id) do
    bin = Repo.get!(Bin, id)
    bin |> Ecto.Changeset.change(count: min(bin.count + 1, 99)) |> Repo.update()
  end
end
