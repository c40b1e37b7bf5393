defmodule Kiosk.Status do
  def init(options), do: options
  def call(conn, _options), do: Plug.Conn.send_resp(conn, 200, "ok")
end
