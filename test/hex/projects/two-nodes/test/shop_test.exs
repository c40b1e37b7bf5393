defmodule ShopTest do
  use ExUnit.Case, async: true
  use Oban.Testing, repo: Shop.Repo
  import Phoenix.ConnTest, except: [connect: 2, connect: 3]
  import Phoenix.{ChannelTest, LiveViewTest}
  import Swoosh.TestAssertions
  @endpoint Shop.Endpoint

  setup do
    owner = Ecto.Adapters.SQL.Sandbox.start_owner!(Shop.Repo)
    on_exit(fn -> Ecto.Adapters.SQL.Sandbox.stop_owner(owner) end)
    Mox.expect(Shop.BankMock, :rate, fn -> 2 end)
    Req.Test.stub(Shop.Carrier, &Req.Test.text(&1, "sent"))
    :ok
  end

  defp ask(path), do: json_response(get(build_conn(), path), 200)
  defp tell(path), do: json_response(post(build_conn(), path), 200)

  test "a request uses the test's transaction, mocks and mailbox" do
    tell("/issue")
    assert tell("/redeem") == "2 sent"
    assert_email_sent(subject: "Hello")
    assert_no_email_sent()
    assert_enqueued(worker: Shop.Report)
  end

  test "so does a LiveView" do
    {:ok, first, _} = live(build_conn(), "/board")
    render_click(first, "vote")
    {:ok, second, html} = live(build_conn(), "/board")
    assert html =~ "<p>1</p>"
    assert render_click(second, "use") =~ "2 sent"
    assert_email_sent(subject: "Hello")
  end

  for {write, read} <- [{"/ban", "/bans"}, {"/publish", "/news"}] do
    test "a server's copy follows the broadcast of #{write}" do
      id = "#{System.unique_integer([:positive])}"
      tell("#{unquote(write)}/#{id}")
      assert ask(unquote(read)) == id
    end
  end

  test "an inline job" do
    Oban.Testing.with_testing_mode(:inline, fn ->
      tell("/issue")
      tell("/redeem")
      assert ask("/report")
    end)
  end

  test "an upload" do
    {:ok, view, _} = live(build_conn(), "/board")
    render_upload(file_input(view, "#f", :logo, [%{name: "logo.txt", content: "logo"}]), "logo.txt")
    render_submit(view, "save")
    assert response(get(build_conn(), "/uploads/logo.txt"), 200) == "logo"
  end

  test "an eviction without an assertion" do
    Shop.Repo.insert_all("products", [%{cents: 5}])
    assert ask("/price") == 5
    tell("/reprice")
  end

  test "a local broadcast" do
    {:ok, _, _} = join(socket(Shop.Socket), "room:1")
    tell("/ship")
    assert_push "shipped", %{}
  end

  test "presence" do
    Phoenix.PubSub.subscribe(Shop.PubSub, "joins")
    {:ok, _, _} = join(socket(Shop.Socket), "room:2")
    assert_receive :joined
  end

  test "the provider is asked once", do: assert(ask("/rate") == ask("/rate"))
  test "metrics", do: assert(ask("/report") != nil and ask("/stats") + 1 == ask("/stats"))
  test "Horde", do: assert(tell("/open") == "ok" and ask("/room") == 1)
end
