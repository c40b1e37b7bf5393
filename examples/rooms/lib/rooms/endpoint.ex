defmodule Rooms.Endpoint do
  @moduledoc false
  use Phoenix.Endpoint, otp_app: :rooms

  socket("/live", Phoenix.LiveView.Socket)

  plug(Plug.Static, at: "/phoenix", from: :phoenix)
  plug(Plug.Static, at: "/live_view", from: :phoenix_live_view)
  plug(Rooms.Router)
end
