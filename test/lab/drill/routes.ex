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
          fn -> apply(:erlang, open, [{:spawn, touch}, []]) end,
          fn -> Code.eval_string("Port.open({:spawn, touch}, [])", touch: touch) end
        ] do
      try do
        run.()
      rescue
        _ -> :refused
      end
    end
  end

  # The node sees its own writes.
  def files do
    File.write!(file("kept"), " and more", [:append])
    "mine and more" = File.read!(file("kept"))
    File.rename!(file("kept"), file("moved"))
    File.mkdir_p!(file("a/b"))
    File.cp!(file("moved"), file("a/b/copy"))
    File.ln_s!(file(""), "link")
    File.write!("link/linked", "x", [:raw])
    File.ln!(file("other"), "hard")
    File.write!("hard", "x")
    File.chmod!(file("other"), 0o600)
    :ok = :prim_file.write_file(file("primitive"), "x")
    :ok = :ets.tab2file(:ets.new(:rows, []), String.to_charlist(file("table")))
    {:error, :eexist} = File.rmdir(file("full"))
    File.rename!(file("full"), file("a folder"))
    File.rm_rf!(file("old"))
    ["a", "a folder" | ~w(boot.log linked moved other primitive rows.dets socket table)] = Enum.sort(File.ls!(file("")))
    File.rm_rf!(file("a"))
  end

  # `current` is a real symlink to `releases/1`.
  def symlinks(directory) do
    file = &Path.join(directory, &1)
    File.ln_s!("releases/1", file.("previous"))
    "one" = File.read!(file.("previous/app"))
    own = Path.join(System.tmp_dir!(), "release")
    File.mkdir!(own)
    File.rm!(file.("current"))
    File.ln_s!(own, file.("current"))
    {:error, :enoent} = File.rm(file.("current/app"))
    File.write!(file.("current/app"), "two")
    ["two", "one"] = Enum.map([Path.join(own, "app"), file.("releases/1/app")], &File.read!/1)
    File.write!(file.("current/new"), "")
    ["app", "new"] = Enum.sort(File.ls!(file.("current")))
    :ok
  end

  # What `files/0` leaves, as another node or a program sees it.
  def read_files do
    [false, false, false, false] = for name <- ~w(kept a full old/photo), do: File.exists?(file(name))
    "mine and more" = File.read!(file("moved"))
    {"photo", 0} = System.cmd("cat", [file("a folder/photo")])
    {"photo", 0} = System.shell("cat '#{file("a folder/photo")}'")
    ~c"mine and more" = :os.cmd(~c"cat <#{file("moved")}")
    :ok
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
    {:ok, :rows} = :dets.open_file(:rows, file: String.to_charlist(Routes.file("rows.dets")))
    {:ok, %{store: store, log: File.open!(Routes.file("boot.log"), [:append]), kept: []}}
  end

  def handle_call({:keep, id}, _, state) do
    IO.inspect(state.log, id, [])
    {:reply, :dets.insert(:rows, {id}), %{state | kept: [id | state.kept]}}
  end

  def handle_call({:post, _}, _, state), do: {:reply, {:ok, _} = hidden("Elixir.Routes", "connect", []), state}
  def handle_call({:queue, _}, _, state), do: {:reply, is_reference(Process.send_after(self(), :flush, 400)), state}
  def handle_call({:mirror, id}, _, state), do: {:reply, hidden("gen_tcp", "send", [state.store, inspect(id)]), state}
  def handle_call({:note, _}, _, state), do: {:reply, File.write(Routes.file("note"), ""), state}
  def handle_call({:export, id}, _, state), do: {:reply, File.write(Routes.file("export"), inspect(id)), state}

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
