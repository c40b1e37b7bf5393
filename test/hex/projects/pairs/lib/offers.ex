defmodule Shop.Offers do
  alias Shop.{Offer, Repo}

  def approve(%Offer{status: "open"} = offer), do: set(offer, "approved")
  def approve(_offer), do: {:error, :decided}

  def withdraw(%{"id" => id}, user) do
    case Repo.get_by(Offer, id: id, user_id: user.id) do
      %{status: "open"} = offer -> set(offer, "withdrawn")
      _ -> {:error, :decided}
    end
  end

  def decide(code, decision) do
    case Repo.get_by!(Offer, code: code) do
      %{status: "review"} = offer -> set(offer, Atom.to_string(decision))
      _ -> {:error, :decided}
    end
  end

  def confirm(token), do: answer(token, "confirmed")
  def decline(token), do: answer(token, "declined")

  defp answer(token, status) do
    case Repo.get_by!(Offer, token_hash: :crypto.hash(:sha256, token)) do
      %{status: "sent"} = offer -> set(offer, status)
      _ -> {:error, :decided}
    end
  end

  defp set(offer, status), do: offer |> Ecto.Changeset.change(status: status) |> Repo.update()
end
