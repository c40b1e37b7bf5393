defmodule Netsplit.Race.Rewrite do
  @moduledoc """
  Recompiles a module from its debug info, with hooks in place of its operations on shared state.
  The result is loaded into the nodes. The sources and the build stay as they are.
  """

  import Netsplit.Rewrite, only: [remote_call: 4]

  alias Netsplit.Race.{Hooks, Operations}
  alias Netsplit.Rewrite

  @holder DBConnection.Holder
  # A tail call of these would leave no stack frame, and a statement would have no line.
  @database_clients [DBConnection, Ecto.Adapters.SQL, Postgrex, Exqlite, Oban]

  @doc "Rewrites the code of a module. `repos` are the Ecto repos of the project."
  @spec module(binary, [module]) :: Rewrite.result()
  def module(beam, repos) do
    clients = repos ++ @database_clients

    hook = fn module, function ->
      Operations.hook(module, function) || if(module in clients, do: :keep_frame)
    end

    if calls?(beam, hook), do: rewrite(beam, hook), else: :unchanged
  end

  @doc """
  Rewrites `DBConnection`, where every statement passes through `DBConnection.Holder.handle/4`.
  That function is private API, so a version that does not use it in the known way is an error.
  """
  @spec db_connection(binary) :: {:ok, binary} | {:error, String.t()}
  def db_connection(beam) do
    hook = fn module, function ->
      if module == @holder and function in [:handle, :checkout], do: :database
    end

    with {:ok, forms} <- Rewrite.forms(beam) do
      case [:handle_execute, :handle_commit] -- holder_callbacks(forms) do
        [] -> rewrite(beam, hook)
        [missing | _] -> {:error, "it does not pass #{missing} to #{inspect(@holder)}.handle/4"}
      end
    end
  end

  defp holder_callbacks(
         {:call, _, {:remote, _, {:atom, _, @holder}, {:atom, _, :handle}},
          [_, {:atom, _, callback}, arguments, _]}
       ) do
    known? =
      callback != :handle_execute or match?({:cons, _, _, {:cons, _, _, {nil, _}}}, arguments)

    if known?, do: [callback], else: []
  end

  defp holder_callbacks(form) when is_tuple(form), do: holder_callbacks(Tuple.to_list(form))
  defp holder_callbacks(forms) when is_list(forms), do: Enum.flat_map(forms, &holder_callbacks/1)
  defp holder_callbacks(_leaf), do: []

  # Most modules call nothing of interest, and the import table shows that without the debug info.
  defp calls?(beam, hook) do
    Enum.any?(Rewrite.imports(beam), fn {module, function, _} -> hook.(module, function) end) or
      Rewrite.captures?(beam, Enum.map(Operations.modules(), &[&1])) or sends?(beam)
  end

  # The compiler turns `send/2` into an instruction.
  defp sends?(beam), do: mentions_send?(Rewrite.definitions(beam))

  defp mentions_send?({:., _, [:erlang, :send]}), do: true
  defp mentions_send?(ast) when is_tuple(ast), do: mentions_send?(Tuple.to_list(ast))
  defp mentions_send?([head | tail]), do: mentions_send?(head) or mentions_send?(tail)
  defp mentions_send?(_leaf), do: false

  defp rewrite(beam, hook) do
    replace = fn module, function ->
      case hook.(module, function) do
        nil -> nil
        :keep_frame -> {:calls, &keep_frame(remote_call(module, function, &1, &2))}
        name -> {:calls_and_captures, &hooked(name, module, function, &1, &2)}
      end
    end

    Rewrite.replace_calls(beam, replace, on_load: true)
  end

  defp hooked(name, module, function, arguments, at) do
    list = Rewrite.list(arguments, at)
    keep_frame(remote_call(Hooks, name, [{:atom, at, module}, {:atom, at, function}, list], at))
  end

  defp keep_frame({:call, at, _, _} = call), do: remote_call(Hooks, :returned, [call], at)
end
