defmodule Netsplit.Fence.Caller do
  @moduledoc "Finds the line of the user's code that an access comes from, such as `lib/shop.ex:12`."

  # The most that the runtime records. The default of 8 ends inside most HTTP clients.
  @depth 64

  @file_servers [:file_server, :file_io_server]
  @starting [__MODULE__, Netsplit.Fence.Programs, :erlang, System]

  @doc "Nil if no line of the user's is waiting for the access, as when a client reconnects."
  @spec place() :: String.t() | nil
  def place,
    do: with_deep_stacks(fn -> own_place(stack(self())) || client_place() || waiting_place() end)

  @doc "The frame that has asked `System` or `:erlang` to start a program."
  @spec starter() :: Exception.stacktrace_entry() | nil
  def starter do
    {_, frames} = :erlang.process_info(self(), :current_stacktrace)
    Enum.find(frames, &(elem(&1, 0) not in @starting))
  end

  defp with_deep_stacks(find) do
    before = :erlang.system_flag(:backtrace_depth, @depth)
    # If the depth was raised already, the process that raised it restores it.
    tap(find.(), fn _ -> before == @depth or :erlang.system_flag(:backtrace_depth, before) end)
  end

  # Unless a file is raw, the file server or a new process opens it, while the caller waits.
  defp client_place do
    with true <- Enum.any?(stack(self()), &(elem(&1, 0) in @file_servers)),
         {_, parent} = Process.info(self(), :parent),
         {_, clients} = Process.info(Process.whereis(:file_server_2), :monitored_by),
         local = Enum.filter([parent | clients], &(is_pid(&1) and node(&1) == node())),
         [place] <- places_waiting_in(local, [:file | @file_servers]),
         do: place,
         else: (_ -> nil)
  end

  # A client such as `:httpc` connects in a process of its own, while the caller waits in its code.
  defp waiting_place do
    with {module, _, _} <- Process.get(:"$initial_call"),
         {:ok, library} when library not in [:kernel, :stdlib, :elixir] <-
           :application.get_application(module),
         [place] <- places_waiting_in(Process.list(), Application.spec(library, :modules)),
         do: place,
         else: (_ -> nil)
  end

  defp places_waiting_in(pids, modules) do
    for pid <- pids,
        place = own_place(Enum.drop_while(stack(pid), &(elem(&1, 0) not in modules))),
        uniq: true,
        do: place
  end

  defp stack(pid) do
    case Process.info(pid, :current_stacktrace) do
      {_, frames} -> frames
      _ -> []
    end
  end

  defp own_place(frames) do
    Enum.find_value(frames, fn {module, _, _, location} ->
      file = to_string(location[:file])
      if location[:line] && own?(module, file), do: "#{path_of(module, file)}:#{location[:line]}"
    end)
  end

  defp own?(module, file) do
    %{applications: own} = :persistent_term.get(Netsplit.Node, %{applications: []})

    String.ends_with?(file, ".exs") or
      Enum.any?(own, &(module in (Application.spec(&1, :modules) || [])))
  end

  # A frame's file is relative to its application, which may be a child of an umbrella.
  defp path_of(module, file) do
    source = to_string(module.module_info(:compile)[:source])
    path = if String.ends_with?(source, "/" <> file), do: source, else: file
    Path.relative_to(Netsplit.Files.real(path), Netsplit.Files.layout().directory)
  end
end
