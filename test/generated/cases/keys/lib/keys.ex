defmodule Keys do
  @moduledoc "Tries keys that an ETS pattern or a conversion to text confuses."
  import ExUnit.Assertions

  defmodule Token do
    @derive {Inspect, only: []}
    defstruct [:secret]
  end

  defmodule Owner do
    use GenServer

    def start_link(_options), do: GenServer.start_link(__MODULE__, nil)
    def init(nil), do: {:ok, nil}
    def handle_call(call, _from, nil), do: {:reply, call.(), nil}
    def handle_info(_message, nil), do: {:noreply, nil}
  end

  @others 300

  @doc """
  Fails unless each key has its own entry or is refused. `add` makes an entry, in a process that
  stays alive, and `has?` looks it up. Options:

    * `:except` - keys that the template's documentation rules out.
    * `:remove` - removes an entry, in the process that added it.
    * `:fill` - makes the entries that a lookup must not scan, if `add` is too slow for that.
      `false` where reductions cannot show a scan, as in a server outside the VM.
  """
  @spec check((term -> term), (term -> boolean), keyword) :: nil
  def check(add, has?, options \\ []) do
    owner = ExUnit.Callbacks.start_supervised!(Owner)
    as_owner = fn call -> &GenServer.call(owner, fn -> attempt(call, &1) end, :infinity) end
    has? = &attempt(has?, &1)
    fill = Keyword.get(options, :fill, add)

    scanning = if fill, do: scanning(as_owner.(fill), has?), else: []

    tried =
      for key <- keys() -- Keyword.get(options, :except, []),
          do: {key, has?.(key), as_owner.(add).(key)}

    added = for {key, _found, {:ok, _result}} <- tried, do: key
    assert "plain" in added, inspect(hd(tried))

    report(
      "scans the others": scanning,
      "found before it was added": for({key, {:ok, true}, _} <- tried, do: key),
      crashes: for({key, a, b} <- tried, {:crashed, why} <- [a, b], do: {key, why}),
      "not found": missing(added, has?),
      "removes the wrong entries":
        if(options[:remove], do: removing(added, as_owner.(options[:remove]), has?), else: [])
    )
  end

  # A subset comes once before its superset, and once after it.
  defp keys do
    long = Enum.to_list(1..200)
    text = String.duplicate("x", 5_000)

    Enum.concat([
      ["plain", 1, "1", :"1", ~c"1", nil, "nil", "", false],
      [%{a: 1}, %{a: 1, b: 2}, %{c: 1, d: 2}, %{c: 1}, %{}],
      [~D[2030-01-01], "2030-01-01", %Token{secret: 1}, %Token{secret: 2}],
      [{"a:b", "c"}, {"a", "b:c"}, ["a:b", "c"], ["a", ":bc"], "a:b:c"],
      [long ++ [1], long ++ [2], {text <> "1"}, {text <> "2"}],
      [{:user, 1}, {:user, :_}, :"$1", :_]
    ])
  end

  defp attempt(call, key) do
    {:ok, call.(key)}
  catch
    :error, :function_clause -> :refused
    :error, %type{} when type in [ArgumentError, Protocol.UndefinedError] -> :refused
    kind, reason -> {:crashed, Exception.format_banner(kind, reason)}
  end

  # A scan costs at least one reduction for each entry.
  defp scanning(fill, has?) do
    probes = ["plain", {:user, 1}, %{a: 1}, ~D[2030-01-01], :"$1", :_]
    before = Map.new(probes, &{&1, cost(has?, &1)})
    for n <- 1..@others, do: assert({:ok, _result} = fill.("other-#{n}"))

    # Background work only adds reductions, so one cheap lookup is proof.
    Enum.reject(probes, fn key ->
      Enum.any?(1..10, fn _try -> cost(has?, key) < before[key] + @others / 2 end)
    end)
  end

  # Of the whole VM, because the lookup may run in a server.
  defp cost(has?, key) do
    Enum.min(
      for _try <- 1..5 do
        before = reductions()
        has?.(key)
        reductions() - before
      end
    )
  end

  # A process's reductions count only once it is scheduled out.
  defp reductions do
    :erlang.yield()
    elem(:erlang.statistics(:exact_reductions), 0)
  end

  # All at once, because a lock may wait before it reports that it is held.
  defp missing(keys, has?) do
    answers = Task.async_stream(keys, has?, max_concurrency: 50, timeout: :infinity)
    for {key, {:ok, answer}} <- Enum.zip(keys, answers), answer != {:ok, true}, do: key
  end

  # The first key stays, so that the last wildcard still has an entry to remove by mistake.
  defp removing(keys, remove, has?) do
    {wrong, _left} =
      Enum.flat_map_reduce(tl(keys), keys, fn key, present ->
        removed? = match?({:ok, _result}, remove.(key))
        left = Enum.filter(present, &(has?.(&1) == {:ok, true}))
        {if(removed? and left == present -- [key], do: [], else: [key]), left}
      end)

    wrong
  end

  defp report(faults) do
    lines =
      for {fault, [_ | _] = keys} <- faults,
          do:
            "#{fault}: #{Enum.map_join(keys, ", ", &inspect(&1, limit: 5, printable_limit: 80))}"

    if lines != [], do: flunk(Enum.join(lines, "\n"))
  end
end
