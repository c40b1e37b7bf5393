defmodule Guests.Router do
  @moduledoc false
  use Phoenix.Router
  import Phoenix.LiveView.Router

  pipeline :browser do
    plug(:accepts, ["html"])
    plug(:put_root_layout, html: {Guests.Layout, :root})
  end

  scope "/" do
    pipe_through(:browser)
    live("/", Guests.ListLive)
  end
end
