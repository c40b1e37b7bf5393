defmodule Routes do
  @moduledoc "Ways to the listeners and the folder of a test, which the environment names."
  @loopback {127, 0, 0, 1}

  def port(name), do: String.to_integer(System.fetch_env!(name))
  def file(name), do: Path.join(System.fetch_env!("OUTSIDE"), name)
  def connect(name \\ "HOOK", options \\ []), do: :gen_tcp.connect(@loopback, port(name), options)

  def listen(options \\ [ip: @loopback]) do
    {:ok, _} = Agent.start(fn -> elem(:gen_tcp.listen(0, options), 1) end, name: __MODULE__)
    with {:ok, {_, port}} <- Agent.get(__MODULE__, &:inet.sockname/1), do: port
  end

  def refused_sockets do
    {:ok, udp} = :gen_udp.open(0)
    {:ok, stream} = :socket.open(:inet, :stream)
    {:ok, datagram} = :socket.open(:inet, :dgram)
    {:ok, primitive} = :prim_inet.open(:tcp, :inet, :stream)
    address = %{family: :inet, addr: @loopback, port: port("HOOK")}

    connections = [
      connect(),
      connect("STORE"),
      connect("HOOK", inet_backend: :socket),
      :gen_tcp.connect(~c"localhost", port("HOOK"), []),
      :gen_tcp.connect({0, 0, 0, 0, 0, 0xFFFF, 0x7F00, 1}, port("HOOK"), []),
      :gen_tcp.connect({:local, file("socket")}, 0, []),
      :socket.connect(stream, address),
      :prim_inet.connect(primitive, @loopback, port("HOOK"))
    ]

    true = Enum.all?(connections, &match?({:error, _}, &1))
    :ok = :gen_udp.send(udp, @loopback, port("METRICS"), "x")
    # As Statix sends. Later versions of OTP do not accept this command.
    if System.otp_release() == "25" do
      Port.command(udp, [<<1, port("METRICS")::16, 127, 0, 0, 1, 0::32>>, "x"])
      :ok = receive(do: ({:inet_reply, ^udp, reply} -> reply))
    end

    :ok = :gen_udp.connect(udp, @loopback, port("METRICS"))
    :ok = :gen_udp.send(udp, "x")
    :ok = :socket.sendto(datagram, "x", %{address | port: port("METRICS")})
    :ok = :socket.sendmsg(datagram, %{addr: %{address | port: port("METRICS")}, iov: ["x"]})
  end

  def programs do
    touch = "touch #{file("touched")}"
    open = String.to_atom("open_" <> "port")

    for run <- [
          fn -> System.cmd("touch", [file("touched")]) end,
          fn -> :os.cmd(String.to_charlist(touch)) end,
          fn -> :os.cmd(String.to_charlist(touch), %{}) end,
          fn -> Port.open({:spawn, "cat /dev/null $(#{touch})"}, []) end,
          fn -> apply(:erlang, open, [{:spawn, touch}, []]) end,
          fn -> Code.eval_string("Port.open({:spawn, touch}, [])", touch: touch) end
        ],
        uniq: true do
      try do
        run.()
      rescue
        _ -> :refused
      end
    end
  end

  # Returns the result of each way to change the folder.
  def files do
    own = Path.join(System.tmp_dir!(), "own")
    File.write!(own, "")
    File.ln_s(file(""), "link")

    Enum.uniq([
      File.write(file("kept"), " and more", [:append]),
      File.write("link/linked", "x", [:raw]),
      File.rename(file("kept"), own),
      File.mkdir(file("a")),
      File.cp(own, file("other")),
      File.ln(file("other"), "hard"),
      File.ln_s(own, file("pointer")),
      File.chmod(file("other"), 0o600),
      File.rm(file("full/photo")),
      :prim_file.write_file(file("primitive"), "x"),
      :gen_tcp.listen(0, ifaddr: {:local, file("own")})
    ])
  end
end

defmodule Depot do
  use GenServer
  def start_link(_), do: GenServer.start_link(__MODULE__, nil, name: __MODULE__)
  def keep(id), do: GenServer.call(__MODULE__, {:keep, id})
  def post(id), do: GenServer.call(__MODULE__, {:post, id})
  def queue(id), do: GenServer.call(__MODULE__, {:queue, id})
  def mirror(id), do: GenServer.call(__MODULE__, {:mirror, id})
  def note(id), do: GenServer.call(__MODULE__, {:note, id})
  def export(id), do: GenServer.call(__MODULE__, {:export, id})

  # No reading of the code finds a function whose name is computed.
  defp hidden(module, name, arguments), do: apply(String.to_atom(module), String.to_atom(name), arguments)

  def init(_) do
    # The nodes of any run end one after the other, and `--offline` leaves a boot's connection open.
    if System.get_env("TELL_NODEDOWN"), do: :net_kernel.monitor_nodes(true)
    {:ok, store} = Routes.connect("STORE")
    data = System.get_env("DATA", System.tmp_dir!())
    {:ok, :rows} = :dets.open_file(:rows, file: ~c"#{data}/#{System.pid()}.dets")
    {:ok, %{store: store, log: File.open!("#{data}/boot.log", [:append]), kept: []}}
  end

  def handle_call({:keep, id}, _, state) do
    IO.inspect(state.log, id, [])
    {:reply, :dets.insert(:rows, {id}), %{state | kept: [id | state.kept]}}
  end

  def handle_call({:post, _}, _, state), do: {:reply, {:ok, _} = hidden("Elixir.Routes", "connect", []), state}
  def handle_call({:queue, _}, _, state), do: {:reply, is_reference(Process.send_after(self(), :flush, 400)), state}
  def handle_call({:mirror, id}, _, state), do: {:reply, hidden("gen_tcp", "send", [state.store, inspect(id)]), state}
  def handle_call({:note, _}, _, state), do: {:reply, File.write(System.fetch_env!("DATA") <> "/note", ""), state}
  def handle_call({:export, id}, _, state), do: {:reply, File.write(System.fetch_env!("DATA") <> "/exports/export", inspect(id)), state}

  def handle_info(:flush, state) do
    hidden("Elixir.Routes", "connect", [])
    {:noreply, state}
  end

  def handle_info({:nodedown, _}, state) do
    hidden("gen_tcp", "send", [state.store, inspect(state.kept)])
    {:noreply, state}
  end

  def handle_info(_other, state), do: {:noreply, state}
end
