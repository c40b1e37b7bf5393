defmodule Bench.Orders do
  @moduledoc "Reserves and sells orders at a steady rate, and retries each until it is answered."

  @callers 200

  @type counts :: %{sold: integer, retries: integer, longest: integer}

  @doc "Starts callers on this node, which send each command through one of `nodes`."
  @spec start([node], number) :: :ok
  def start(nodes, rate) do
    :persistent_term.put(__MODULE__, :atomics.new(4, []))
    pause = @callers * 1_000 / rate

    callers =
      for n <- 1..@callers, do: spawn(fn -> order(nodes, now() + n / rate * 1_000, pause) end)

    :persistent_term.put({__MODULE__, :callers}, callers)
  end

  @doc "The totals, and the longest command since the last call, in milliseconds."
  @spec counts() :: counts
  def counts do
    [sold, retries] = for index <- 1..2, do: :atomics.get(atomics(), index)
    %{sold: sold, retries: retries, longest: :atomics.exchange(atomics(), 3, 0)}
  end

  @doc "Lets the callers finish their orders. Raises if one of them had an unexpected reply."
  @spec stop() :: counts
  def stop do
    monitors = Enum.map(:persistent_term.get({__MODULE__, :callers}), &Process.monitor/1)
    :atomics.put(atomics(), 4, 1)
    for monitor <- monitors, do: :normal = receive(do: ({:DOWN, ^monitor, _, _, why} -> why))
    counts()
  end

  defp order(nodes, due, pause) do
    Process.sleep(max(round(due - now()), 0))

    if :atomics.get(atomics(), 4) == 0 do
      id = Base.encode16(:rand.bytes(18))
      :ok = command(nodes, :reserve, [id, :seat, 1], now())
      :ok = command(nodes, :sell, [id], now())
      :atomics.add(atomics(), 1, 1)
      order(nodes, due + pause, pause)
    end
  end

  defp command(nodes, function, arguments, started) do
    case attempt(Enum.random(nodes), function, arguments) do
      {:error, :unknown} ->
        :atomics.add(atomics(), 2, 1)
        Process.sleep(20)
        command(nodes, function, arguments, started)

      reply ->
        :atomics.put(atomics(), 3, max(:atomics.get(atomics(), 3), now() - started))
        reply
    end
  end

  defp attempt(node, function, arguments) do
    :erpc.call(node, Shop.Stock, function, arguments)
  catch
    _kind, _down_or_booting -> {:error, :unknown}
  end

  defp atomics, do: :persistent_term.get(__MODULE__)
  defp now, do: System.monotonic_time(:millisecond)
end
