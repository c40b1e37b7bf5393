defmodule Mix.Netsplit.Command do
  @moduledoc false
  # Runs the command line on the VM's own standard streams, so that it sees the user's terminal.
  alias Mix.Netsplit.{Guard, Input, Signals}

  @env_vars_set_by_erl [~c"BINDIR", ~c"EMU", ~c"PROGNAME", ~c"ROOTDIR"]
  @resize_interval 500

  # Makes the CLI prefix the commands it suggests with `mix`.
  @under_mix_env_var {~c"NETSPLIT_UNDER_MIX", ~c"1"}

  @doc "Returns the exit status."
  @spec run(Path.t(), [String.t()]) :: non_neg_integer()
  def run(node, args) do
    Signals.trap(fn ->
      guard = Guard.open(priv_path("guard.sh"))

      port =
        Port.open({:spawn_executable, "/bin/sh"}, [
          :nouse_stdio,
          :exit_status,
          :binary,
          packet: 4,
          busy_limits_port: :disabled,
          args: [
            priv_path("run.sh"),
            raw_bytes(node),
            priv_path("dist/cli.js") | Enum.map(args, &raw_bytes/1)
          ],
          env: [
            @under_mix_env_var,
            Input.relay_env_var() | Enum.map(@env_vars_set_by_erl, &{&1, false})
          ]
        ])

      with {:os_pid, pid} <- Port.info(port, :os_pid),
           do: Guard.send_request(guard, "watch #{pid}")

      {status, input} = await(port, guard, :unused, 0)
      Guard.close(guard)
      Input.close(input)
      status
    end)
  end

  # `if_ok` replaces a status of 0, so that no alias continues after a signal.
  defp await(port, guard, input, if_ok) do
    receive do
      {^port, {:exit_status, status}} ->
        {status, input}

      {^port, {:data, <<status::binary-size(3)>>}} ->
        Port.close(port)
        {if(status == "000", do: if_ok, else: String.to_integer(status)), input}

      {^port, {:data, _}} ->
        await(port, guard, Input.request(input), if_ok)

      {Input, bytes} ->
        send(port, {self(), {:command, bytes}})
        await(port, guard, input, if_ok)

      {Signals, :sigquit} ->
        Guard.send_request(guard, "signal INT")
        await(port, guard, input, 130)

      {Signals, :sigterm} ->
        Guard.send_request(guard, "signal TERM")
        await(port, guard, input, 143)

      {Signals, :sigtstp} ->
        Guard.suspend(guard)
        await(port, guard, input, if_ok)
    after
      # Poll for terminal resizes, because not every supported OTP version reports SIGWINCH.
      @resize_interval ->
        Guard.send_request(guard, "resize")
        await(port, guard, input, if_ok)
    end
  end

  # Locates `priv` from this module's file, since an archive and a dependency may share the app
  # name.
  defp priv_path(file) do
    root = __MODULE__ |> :code.which() |> :filename.dirname() |> :filename.dirname()
    Path.join([raw_bytes(to_string(root)), "priv", file])
  end

  # Undoes the VM's Latin-1 decoding of arguments and paths under LANG=C. Arguments from a Mix
  # alias are already correct.
  defp raw_bytes(text) do
    with :latin1 <- :file.native_name_encoding(),
         raw when is_binary(raw) <- :unicode.characters_to_binary(text, :utf8, :latin1),
         true <- String.valid?(raw) do
      raw
    else
      _ -> text
    end
  end
end
