# A comment at the end of a line names the store that is reported there.
defmodule Shop.Mailer, do: use(Swoosh.Mailer, otp_app: :shop)
defmodule Shop.Bank, do: @callback(rate() :: integer)

defmodule Shop.Presence do
  use Phoenix.Presence, otp_app: :shop, pubsub_server: Shop.PubSub
  def init(_), do: {:ok, nil}
  def handle_metas(_, _, _, nil), do: {Phoenix.PubSub.local_broadcast(Shop.PubSub, "joins", :joined), nil}
end

defmodule Shop.Board do
  use Agent
  def start_link(_), do: Agent.start_link(fn -> Shop.Repo.aggregate("products", :count) end, name: __MODULE__)
  def vote, do: Agent.update(__MODULE__, &(&1 + 1)) # the process Shop.Board
  def votes, do: Agent.get(__MODULE__, & &1)
end

for {module, topic} <- [{Shop.Bans, "bans"}, {Shop.News, "news"}] do
  defmodule module do
    use GenServer
    def start_link(_), do: GenServer.start_link(__MODULE__, nil, name: __MODULE__)
    def init(nil), do: {Phoenix.PubSub.subscribe(Shop.PubSub, unquote(topic)), nil}
    def handle_call(:latest, _, latest), do: {:reply, latest, latest}
    def handle_info(latest, _), do: {:noreply, latest}
  end
end

defmodule Shop.Report do
  use Oban.Worker
  def perform(_), do: {:ok, :ets.insert(:reports, {:latest, "ready"})} # the ETS table :reports
end

defmodule Shop.Outside do
  def use_all do
    {:ok, _} = Shop.Repo.transaction(fn -> Oban.insert!(Shop.Report.new(%{})) end)
    {:error, :no} = Shop.Repo.transaction(fn -> Shop.Repo.rollback(:no) end)
    Shop.Mailer.deliver!(Swoosh.Email.new(from: "a@shop.test", to: "b@shop.test", subject: "Hello"))
    "#{rate()} #{Req.get!("http://carrier.test", plug: {Req.Test, Shop.Carrier}).body}"
  end

  def rate, do: Application.fetch_env!(:shop, :bank).rate()
end

defmodule Shop.Controller do
  use Phoenix.Controller, formats: [:json]
  import Ecto.Query

  def issue(conn, _), do: json(conn, :ets.insert(:codes, {:ann})) # the ETS table :codes
  def redeem(conn, _), do: json(conn, :ets.take(:codes, :ann) != [] and Shop.Outside.use_all())
  def report(conn, _), do: json(conn, :ets.member(:reports, :latest))
  def stats(conn, _), do: json(conn, :ets.lookup_element(:metrics, :requests, 2))
  def price(conn, _), do: json(conn, ConCache.get_or_store(:prices, 1, fn -> Shop.Repo.one(select("products", [p], p.cents)) end))

  def reprice(conn, _) do
    Shop.Repo.update_all("products", set: [cents: 7])
    json(conn, ConCache.delete(:prices, 1)) # the ConCache store :prices
  end

  def rate(conn, _) do
    if not :ets.member(:rates, :eur), do: :ets.insert(:rates, {:eur, Shop.Outside.rate()})
    json(conn, :ets.lookup_element(:rates, :eur, 2))
  end

  def ship(conn, _), do: json(conn, Shop.Endpoint.local_broadcast("room:1", "shipped", %{})) # the local broadcast
  def ban(conn, %{"id" => id}), do: json(conn, Phoenix.PubSub.local_broadcast(Shop.PubSub, "bans", id)) # the process Shop.Bans
  def bans(conn, _), do: json(conn, GenServer.call(Shop.Bans, :latest))
  def publish(conn, %{"id" => id}), do: json(conn, Phoenix.PubSub.broadcast(Shop.PubSub, "news", id))
  def news(conn, _), do: json(conn, GenServer.call(Shop.News, :latest))
  def open(conn, _), do: json(conn, elem(Agent.start(fn -> 1 end, name: {:via, Horde.Registry, {Shop.Rooms, 1}}), 0))
  def room(conn, _), do: json(conn, Agent.get({:via, Horde.Registry, {Shop.Rooms, 1}}, & &1))
end

defmodule Shop.Live do
  use Phoenix.LiveView
  def mount(_, _, socket), do: {:ok, socket |> assign(text: Shop.Board.votes()) |> allow_upload(:logo, accept: :any)}
  def render(assigns), do: ~H"<p>{@text}</p><form id='f' phx-change='none'><.live_file_input upload={@uploads.logo} /></form>"
  def handle_event("vote", _, socket), do: {:noreply, assign(socket, text: Shop.Board.vote())}
  def handle_event("use", _, socket), do: {:noreply, assign(socket, text: Shop.Outside.use_all())}
  def handle_event("none", _, socket), do: {:noreply, socket}

  def handle_event("save", _, socket) do
    target = Application.app_dir(:shop, "priv/static/uploads/logo.txt")
    File.mkdir_p!(Path.dirname(target))
    consume_uploaded_entries(socket, :logo, fn %{path: path}, _ -> {:ok, File.cp!(path, target)} end) # the folder priv/static/uploads
    {:noreply, socket}
  end
end

defmodule Shop.Channel do
  use Phoenix.Channel
  def join(_, _, socket), do: {:ok, tap(socket, &Shop.Presence.track(&1, "ann", %{}))}
end

defmodule Shop.Socket do
  use Phoenix.Socket
  channel "room:*", Shop.Channel
  def connect(_, socket, _), do: {:ok, socket}
  def id(_), do: nil
end

defmodule Shop.Router do
  use Phoenix.Router
  import Phoenix.LiveView.Router
  for name <- ~w(issue redeem reprice ship open)a, do: post("/#{name}", Shop.Controller, name)
  for name <- ~w(report stats price rate room bans news)a, do: get("/#{name}", Shop.Controller, name)
  for name <- ~w(ban publish)a, do: post("/#{name}/:id", Shop.Controller, name)
  live "/board", Shop.Live
end

defmodule Shop.Endpoint do
  use Phoenix.Endpoint, otp_app: :shop
  socket "/live", Phoenix.LiveView.Socket
  plug Plug.Static, at: "/", from: :shop, only: ["uploads"]
  plug Plug.Telemetry, event_prefix: [:shop]
  plug Shop.Router
end
