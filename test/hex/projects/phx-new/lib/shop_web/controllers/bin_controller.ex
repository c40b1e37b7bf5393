defmodule ShopWeb.BinController do
  use ShopWeb, :controller

  @spec restock(Plug.Conn.t(), map) :: Plug.Conn.t()
  def restock(conn, %{"id" => id}) do
    {:ok, _} = Shop.Bins.restock(String.to_integer(id))
    send_resp(conn, 204, "")
  end
end
