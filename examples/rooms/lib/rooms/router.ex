defmodule Rooms.Router do
  @moduledoc false
  use Phoenix.Router
  import Phoenix.LiveView.Router

  pipeline :browser do
    plug(:accepts, ["html"])
    plug(:put_root_layout, html: {Rooms.Layout, :root})
  end

  scope "/" do
    pipe_through(:browser)
    live("/", Rooms.RoomLive)
    live("/:name", Rooms.RoomLive)
  end
end
