defmodule GiftsWeb.CardController do
  use Phoenix.Controller, formats: [:json]
  alias Gifts.{Blocklist, Cards}

  plug :decline_blocked when action == :pay

  @spec pay(Plug.Conn.t(), map) :: Plug.Conn.t()
  def pay(conn, %{"card" => id, "amount" => amount}) when is_integer(id) do
    case Cards.pay(id, amount) do
      {:ok, card} -> json(conn, %{balance: card.balance})
      {:error, _reason} -> decline(conn)
    end
  end

  @spec block(Plug.Conn.t(), map) :: Plug.Conn.t()
  def block(conn, %{"card" => id}) when is_integer(id) do
    :ok = Blocklist.add(id)
    send_resp(conn, :no_content, "")
  end

  defp decline_blocked(conn, _options) do
    if conn.params["card"] in Blocklist.all(), do: conn |> decline() |> halt(), else: conn
  end

  defp decline(conn), do: conn |> put_status(:payment_required) |> json(%{error: "declined"})
end
