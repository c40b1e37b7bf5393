defmodule Netsplit.Drill do
  @moduledoc """
  Handles the CLI's requests during `netsplit drill`. They are documented in `lab/drill/cluster/agent.ts`.
  """

  alias Netsplit.Drill.{Calls, Look, Places, Program, Reports, Swallowed, Text}

  @spec prepare(%{program: map, labels: %{String.t() => String.t()}}) :: map
  def prepare(%{program: program, labels: labels}) do
    # With the default of 8, a library's frames often hide the user's.
    :erlang.system_flag(:backtrace_depth, 32)
    Text.put_labels(labels)
    Places.load()
    Reports.start()
    Look.start(program[:traffic] not in [nil, []])
    if program[:version], do: Swallowed.start()
    Map.put(Program.compile(program), :landmarks, Places.library_locations())
  end

  @spec look(%{
          required(:observe) => boolean,
          optional(:patient) => boolean,
          optional(:known) => [String.t()]
        }) :: map
  def look(%{observe: observe?} = request) do
    Reports.attach()
    Swallowed.attach()
    read = if observe?, do: Program.read(request[:known] || []), else: %{}
    Map.merge(Look.take(request[:patient] == true), read)
  end

  @spec setup(map) :: String.t()
  def setup(_), do: Program.setup()

  @spec bind(%{variables: String.t()}) :: nil
  def bind(%{variables: variables}), do: Program.bind(variables)

  @spec calls(%{calls: [map]}) :: [map]
  def calls(%{calls: calls}), do: Calls.run_all(calls)

  @spec write(%{i: integer, timeoutMs: timeout}) :: map
  def write(%{i: i, timeoutMs: timeout}), do: Program.write(i, timeout)
end
