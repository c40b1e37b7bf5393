defmodule Rooms.Layout do
  @moduledoc "Loads LiveView's scripts from its package, so that no asset has to be built."
  use Phoenix.Component

  @spec root(map) :: Phoenix.LiveView.Rendered.t()
  def root(assigns) do
    ~H"""
    <!DOCTYPE html>
    <html lang="en">
      <head>
        <meta charset="utf-8" />
        <title>Rooms on {node()}</title>
        <link rel="icon" href="data:," />
        <style>
          body { font: 18px/1.5 system-ui, sans-serif; margin: 1rem }
          h1 { font-size: 1.3em; margin: 0 0 0.5rem }
          input, button { font: inherit }
          input { width: 8em }
        </style>
      </head>
      <body>
        {@inner_content}
        <script src="/phoenix/phoenix.min.js"></script>
        <script src="/live_view/phoenix_live_view.min.js"></script>
        <script>
          new LiveView.LiveSocket("/live", Phoenix.Socket).connect()
        </script>
      </body>
    </html>
    """
  end
end
