defmodule Netsplit.Drill.ScriptChecksTest do
  # Parses, compiles and runs scripts in this VM, which also runs the closures of `on`.
  use ExUnit.Case

  import ExUnit.CaptureIO

  alias Netsplit.Drill.{DrillFile, Places, Program, Script, Text}

  @application """
  defmodule Club do
    def me, do: :persistent_term.get(:club_node, nil)
    def role, do: if(me() == "a", do: :leader, else: :follower)
    def leader?, do: role() == :leader
    def sold, do: 0
    def restart(_game, round), do: round
    def peers, do: [:"a@host", :"b@host"] -- [:"\#{me()}@host"]
    def size(:cluster), do: Club.Members.count()
    def size(list), do: length(list)
    def adder(n), do: &(&1 + n)
    def mode, do: Application.get_env(:club, :mode, :open)
    def start, do: Agent.start(fn -> 0 end, name: {:global, :club})
    def safe_count do
      Agent.get(Club, & &1)
    catch
      :exit, _ -> 0
    end
  end

  defmodule Club.Members do
    def count, do: length(Node.list()) + 1
  end
  """

  setup_all do
    root = Path.join(System.tmp_dir!(), "netsplit-club-#{System.pid()}")
    ebin = Path.join(root, "club/ebin")
    File.mkdir_p!(ebin)
    options = Code.compiler_options(debug_info: true)
    modules = Code.compile_string(@application, Path.join(root, "lib/club.ex"))

    for {module, beam} <- modules do
      File.write!(Path.join(ebin, "#{module}.beam"), beam)
      :code.delete(module)
      :code.purge(module)
    end

    Code.prepend_path(ebin)
    :application.load({:application, :club, modules: Keyword.keys(modules)})
    :persistent_term.put(Netsplit.Node, %{applications: [:club], root: root, cache: root})
    Text.put_labels(%{"a@host" => "a", "b@host" => "b"})
    Places.load()

    on_exit(fn ->
      Code.compiler_options(options)
      Code.delete_path(ebin)
      :persistent_term.erase(Script)
      File.rm_rf!(root)
    end)
  end

  # The prelude is line 2, and the steps are line 5.
  defp run(steps, prelude \\ "") do
    text = ~s(version 4\n#{prelude}\ndrill "d" do\nsteps do\n#{steps}\nend\nend)

    %{prelude: prelude, blocks: [drill]} =
      DrillFile.parse(%{text: text, scenarios: [], limits: %{}})

    steps = Map.put(drill.steps.expression, :place, %{path: "d.drill.exs", line: 4})
    capture_io(:stderr, fn -> Program.compile(%{prelude: prelude, steps: steps}) end)
    channel = Port.open({:spawn, "cat 2>/dev/null"}, [:binary, line: 1_000_000])
    Process.register(channel, :netsplit_output)
    spawn_monitor(fn -> exit({:ended, Script.run(%{waitMs: 200})}) end)
    tap(serve(channel), fn _ -> Port.close(channel) end)
  end

  defp serve(channel) do
    receive do
      {:DOWN, _, _, _, {:ended, ending}} ->
        ending

      {^channel, {:data, {:eol, line}}} ->
        fields =
          Map.new(Regex.scan(~r/"(\w+)":"([^"]*)"/, line), fn [_, key, value] -> {key, value} end)

        if fields["step"],
          do: Script.reply(%{to: fields["from"], reply: %{value: answer(fields)}})

        serve(channel)
    end
  end

  defp answer(%{"step" => "nodes"}), do: ["a", "b"]
  defp answer(%{"step" => "node_name", "node" => node}), do: node <> "@host"
  defp answer(%{"step" => "wait_until"}), do: nil

  defp answer(%{"step" => "on", "node" => node, "closure" => closure}) do
    :persistent_term.put(:club_node, node)
    reply = Script.Remote.call(%{closure: closure})
    :persistent_term.erase(:club_node)
    Application.delete_env(:club, :mode)
    %{result: reply.result, failure: reply.answer}
  end

  for {advice, scripts} <- [
        {"Move the test inside `on`",
         ~S"""
         assert :leader !== on(nodes(), Club.role())
         refute on([:a], Club.role()) == :nobody
         assert on(nodes(), Club.sold()) == 0
         wait_until(on(nodes(), Club.sold()) >= 5)
         wait_until(fn -> 5 < on(nodes(), Club.sold()) end)
         assert on(nodes(), Club.role()) not in [:leader, :candidate]
         refute on(nodes(), Club.sold()) in 0..3
         refute match?({:ok, _}, on(nodes(), {:ok, 1}))
         refute match?(n when n < 5, on(nodes(), Club.sold()))
         assert %{n: _} = on(nodes(), %{n: 1})
         :ok = on(nodes(), :ok)
         refute on(nodes(), "up") =~ "up"
         refute on(nodes(), "up") == "up", "it is up"
         refute !on(nodes(), Club.leader?())
         refute not on(nodes(), Club.leader?())
         assert on(nodes(), Club.leader?()) && true
         refute is_nil(on(nodes(), nil))
         refute nodes() |> on(self()) |> is_pid()
         refute nodes() |> on(Club.role()) |> Enum.sort() |> Kernel.==(:leader)
         roles = on(nodes(), Club.role()); leads? = roles == :leader; refute leads?
         roles = for n <- nodes(), do: on(n, Club.role()); refute roles == :leader
         refute Task.await(Task.async(fn -> on(nodes(), Club.role()) end)) == :leader
         refute {1, on(nodes(), Club.role())} == {1, :leader}
         refute on(nodes(), []) == []
         refute node_name(:b) in on(nodes(), Club.peers())
         refute_in_delta on(nodes(), Club.sold()), 0, 1
         unless on(nodes(), Club.leader?()), do: flunk()
         case on(nodes(), Club.role()) do :leader -> flunk(); _ -> :ok end
         """},
        {"Write `node_name(:b)`",
         ~S"""
         refute :b in on(:a, Club.peers())
         peers = on(:a, Node.list()); wait_until(:b not in peers)
         refute on(:a, Club.peers()) == [:b]
         refute Enum.any?(on(:a, Club.peers()), &(&1 == :b))
         refute on(:a, Club.peers()) |> Enum.member?(:b)
         refute match?({:ok, :b}, on(:a, {:ok, hd(Club.peers())}))
         assert [:b] -- on(:a, Club.peers()) != []
         """},
        {"runs on no node",
         ~S"""
         assert Enum.count(nodes(), fn _ -> Club.leader?() end) == 0
         size = Club.size(:cluster); assert size == 1
         assert Enum.map([:cluster], &Club.size/1) == [1]
         import Club; refute leader?()
         club = Club; refute club.leader?()
         refute apply(Club, :leader?, [])
         assert on(:a, Club.sold()) == Club.safe_count()
         Club.start()
         wait_until(Node.list() == [])
         refute node() == node_name(:a)
         assert :global.whereis_name(:club) == :undefined
         refute Process.whereis(Club)
         assert :ets.info(:club) == :undefined
         on(:a, Application.put_env(:club, :mode, :shut)); mode = Club.mode(); assert mode == :open
         """}
      ],
      script <- String.split(scripts, "\n", trim: true) do
    test "refuses #{script}" do
      assert %{outcome: :invalid, line: 5, text: text} = run(unquote(script))
      assert text =~ unquote(advice)
    end
  end

  test "a refusal shows the right spelling" do
    assert run("refute on([:a, :b], Club.role()) == :leader").text =~
             "`on([:a, :b], Club.role() == :leader)`"
  end

  test "a fault in a function is reported at the step that called it" do
    for {steps, prelude} <- [
          {"refute leads?(:a)", "defp leads?(_node), do: Club.leader?()"},
          {"refute leads?(nodes())", "def leads?(side), do: on(side, Club.role()) == :leader"},
          {"assert Ask.peers() == []", "defmodule Ask do def peers, do: Node.list() end"}
        ] do
      assert %{outcome: :invalid, line: 5, text: text} = run(steps, prelude)
      assert text =~ "` in line 2 "
    end
  end

  test "a false claim fails, and is shown as written" do
    for claim <- [
          "assert on(nodes(), Club.role()) == [:leader, :leader]",
          "assert on(:a, [1]) == 1",
          "assert {:ok, _} = on(:a, Club.role())",
          "assert Club.size(on(nodes(), 1)) > 2",
          "assert on(:a, true) and on(nodes(), Club.leader?())",
          "assert Enum.map(nodes(), fn n -> on(n, Club.leader?() || nil) end)",
          "assert Task.await(Task.async(fn -> on(nodes(), nil) end))"
        ] do
      assert %{outcome: :failed, line: 5, text: text} = run(claim)
      assert text == "`#{claim}`"
    end
  end

  test "a failed wait shows both sides of its comparison, also from inside `on`" do
    for {condition, details} <- [
          {"on(:a, Club.sold()) == 3", ["left: 0", "right: 3", "last value: false"]},
          {"match?({:ok, _}, on(:a, Club.role()))", ["right: :leader", "last value: false"]},
          {"on(nodes(), Club.role() == :leader)",
           ["last comparison: `Club.role() == :leader`"] ++
             ["left on b: :follower", "right on b: :leader", "last value: [true, false]"]},
          {"on(:a, Club.sold()) == 0 and on(:b, Club.leader?())", ["last value: false"]}
        ] do
      assert %{outcome: :failed, details: lines} = run("wait_until(#{condition}, timeout: 1)")
      assert Enum.drop(lines, -1) == details
    end
  end

  test "computing on answers is not refused" do
    assert run(~S"""
           roles = on(nodes(), Club.role())
           assert roles == [:leader, :follower] and roles != [] and :leader in roles
           assert [first | _] = roles
           assert first == :leader and is_list(roles)
           assert roles in [[:leader, :follower], :none]
           assert match?(list when length(list) == 2, roles)
           assert [true, false] = on(nodes(), Club.leader?())
           refute nil in on(nodes(), Club.peers())
           assert Club.size(roles) == 2 and Club.mode() == :open
           add = Club.adder(1)
           assert on(:a, add.(1)) == 2
           assert on(:a, Club.adder(2)).(1) == 3
           assert node_name(:b) in on(:a, Club.peers())
           assert Enum.find([roles], &(:leader in &1)) != nil
           assert (try do on(nodes(), 1) catch :exit, _ -> :down end) != :down
           Enum.reduce(1..2, nil, fn _, previous ->
             now = on(nodes(), nil)
             if previous != nil && previous, do: assert(previous == now)
             now
           end)
           on(nodes(), :ok) && Process.sleep(0)
           {:ok, _} = Agent.start_link(fn -> roles end, name: :notes)
           assert Agent.get(:notes, & &1) == roles
           Agent.stop(:notes)
           table = :ets.new(:notes, [])
           assert :ets.lookup(table, 1) == []
           if found = Enum.find(roles, fn role -> role == :leader end), do: :ok
           :ok = (kept = case found do seen -> seen && :ok end)
           assert (for later <- [1], do: later) == [1] and {found, kept} == {:leader, :ok}
           send(self(), {:n, 1})
           assert_receive {:n, n} when n > 0
           assert (for byte <- ~c"ab", x = byte + 1, into: %{}, do: {x, -1}) != %{}
           assert %{%URI{port: n} | host: "h#{n + 1}"}.host == "h2"
           assert <<n + 1::size(8), "a">> == <<2, ?a>>
           assert Enum.map([2], &(&1 / 2)) == [1.0]
           assert Enum.map([[1]], &{Club.size(&1), &1 |> hd}) == [{1, 1}]
           assert put_in(%{a: 1}[:a], 2)[:a] == 2
           assert (cond do n > 1 -> false; m = n -> m end)
           assert (with {:ok, v} when v > 0 <- {:ok, n}, w = v + 1, do: w, else: (_ -> nil))
           assert (try do raise "x" rescue e in RuntimeError -> e.message end) =~ ~r/x/
           """) == %{outcome: :finished}
  end

  test "a file defines structs, servers, macros, protocols and nested modules" do
    prelude = ~S"""
    alias Club.Members

    defmodule Seat do
      defstruct row: 1
      defmacro twice(code), do: quote(do: 2 * unquote(code))

      defmodule Keeper do
        use GenServer
        import ExUnit.Assertions
        def init(_), do: {:ok, Members}
        def handle_call(:get, _, n), do: {:reply, n, n}
        def stop(pid), do: GenServer.stop(pid)

        def once do
          assert {:ok, pid} = GenServer.start(__MODULE__, nil)
          {GenServer.call(pid, :get), stop(pid)}
        end
      end
    end

    defprotocol Row do
      def of(seat)
    end

    defimpl Row, for: Seat, do: def(of(seat), do: seat.row)
    defimpl String.Chars, for: Seat, do: def(to_string(_), do: "seat")
    import Seat
    """

    steps = ~S"""
    assert on(:a, {twice(Row.of(%Seat{})), "#{%Seat{}}"}) == {2, "seat"}
    assert on(:a, Seat.Keeper.once()) == {Club.Members, :ok}
    assert inspect(Seat.Keeper) == "Seat.Keeper"
    """

    assert run(steps, prelude) == %{outcome: :finished}

    assert run("assert Seat.other()", "defmodule Seat do def other, do: true end") == %{
             outcome: :finished
           }
  end

  test "an expression reaches the user's code through a module of the file" do
    for {body, own} <- [{"Club.sold()", [:observe]}, {"0", []}] do
      prelude = %{text: "defmodule Probe do def read, do: #{body} end"}
      program = %{prelude: prelude, observe: %{text: "Probe.read()"}}
      capture_io(:stderr, fn -> assert Program.compile(program).own == own end)
    end
  end

  test "an unknown step is refused with its line" do
    assert_raise RuntimeError, ~r/^d\.drill\.exs:6: .*explode\/1 is neither a step nor a/, fn ->
      run("heal()\nexplode :a")
    end
  end

  test "a file of version 4 has every step, unless it may import one of the same name" do
    assert %{outcome: :invalid, text: text} = run("restart(:a, disk: :full)")
    assert text =~ "`disk: :empty`"

    assert run("assert restart(:x, 1) == 1", "import Club") == %{outcome: :finished}
    assert run("import Club; assert restart(:x, 1) == 1") == %{outcome: :finished}

    assert_raise RuntimeError, ~r/cut_link\/2 needs `version 6`/, fn ->
      run("cut_link :a, :b", "import Club")
    end
  end

  test "a file cannot replace a module" do
    for {prelude, message} <- [
          {"defmodule Club do end", "Club already exists"},
          {"defmodule Outer do defmodule Elixir.Club.Members do end end",
           "Club.Members already exists"},
          {"defmodule Twin do end; defmodule Twin do end", "Twin is defined twice"}
        ] do
      assert_raise RuntimeError, ~r/^d\.drill\.exs:2: .*#{message}/, fn -> run(":ok", prelude) end
    end

    assert run("assert on(:a, Club.size(:cluster)) == 1") == %{outcome: :finished}
  end
end
