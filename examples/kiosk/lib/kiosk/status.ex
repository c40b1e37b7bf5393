defmodule Kiosk.Status do
  def init(options), do: options

  def call(%{method: "POST", path_info: ["tables", table, item]} = conn, _options),
    do: Plug.Conn.send_resp(conn, 200, "#{Kiosk.Basket.add(table, item)}")

  def call(conn, _options), do: Plug.Conn.send_resp(conn, 200, "ok")
end
