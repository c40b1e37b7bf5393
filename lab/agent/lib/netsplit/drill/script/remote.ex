defmodule Netsplit.Drill.Script.Remote do
  @moduledoc "Runs the closure of an `on` on a node of the cluster."

  alias Netsplit.Drill.{Evaluation, Places, Script, Text}

  @spec call(%{closure: String.t()}) :: map
  def call(%{closure: closure}) do
    caller = self()

    {pid, monitor} =
      Evaluation.start(fn -> run_closure(closure) end, fn -> stay_alive_if_needed(caller) end)

    receive do
      {^pid, {:ok, result}} -> to_reply(result)
      {:DOWN, ^monitor, _, _, reason} -> to_reply({:exit, reason, []})
    end
  end

  @doc "Calls a closure around the user's expression, which may itself be `fn -> … end`."
  @spec evaluate(function) :: term
  def evaluate(closure), do: with(inner when is_function(inner, 0) <- closure.(), do: inner.())

  @doc "Whether the calling process runs the closure of an `on`."
  @spec inside_on?() :: boolean
  def inside_on?, do: Process.get(__MODULE__, false)

  @spec encode(term) :: String.t()
  def encode(term), do: Base.encode64(:erlang.term_to_binary(term))

  @doc """
  A node's answer comes with its settings, which this passes on to `Script.Outside`, and with the
  comparison that made it falsy, if any.
  """
  @spec decode(String.t()) :: term
  def decode(text) do
    with {:returned, value, comparison, settings} <- :erlang.binary_to_term(Base.decode64!(text)) do
      Script.Outside.note_settings(settings)
      {:ok, {value, comparison}}
    end
  end

  defp run_closure(closure) do
    Process.put(__MODULE__, true)
    value = evaluate(decode(closure))
    {:ok, {value, if(!value, do: Script.Comparison.last())}}
  catch
    kind, reason -> {kind, reason, __STACKTRACE__}
  end

  defp to_reply({:ok, {value, comparison}}) do
    result = encode({:returned, value, comparison, Script.Outside.settings()})

    %{
      outcome: :returned,
      answer: Text.shown(value),
      class: Netsplit.Result.classify(value),
      result: result
    }
  end

  defp to_reply({kind, reason, stack} = result) do
    reply = %{outcome: :raised, answer: Text.failure(kind, reason, stack), result: encode(result)}
    Places.put_location(reply, :origin, Places.user_frame_location(stack))
  end

  # Keeps the process alive if it has links, owns tables, or is monitored (as for a lock or
  # registration) by a process other than the caller.
  defp stay_alive_if_needed(caller) do
    Process.flag(:trap_exit, true)
    [links: links, monitored_by: monitors] = Process.info(self(), [:links, :monitored_by])
    owns_table? = Enum.any?(:ets.all(), &(:ets.info(&1, :owner) == self()))
    if owns_table? or links != [] or monitors -- [caller] != [], do: Process.sleep(:infinity)
  end
end
