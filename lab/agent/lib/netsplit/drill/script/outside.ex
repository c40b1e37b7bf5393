defmodule Netsplit.Drill.Script.Outside do
  @moduledoc """
  Finds a forgotten `on`. The script's VM is in no cluster and runs no application, so a call is
  refused there once it asks for the cluster, or for a process, table or setting of a node.
  A call that only computes goes through.
  """

  alias Netsplit.Drill.{Places, Script}
  alias Netsplit.Drill.Script.{Ending, Remote, Shadow}

  @type site :: [line: pos_integer, text: String.t(), in_function: boolean]

  @cluster [Node, :global, :global_group, :pg, :rpc, :erpc, :net_kernel, :net_adm, :mnesia]
  @servers [GenServer, Agent, Registry, Supervisor, DynamicSupervisor, PartitionSupervisor] ++
             [Task.Supervisor, :gen_server, :gen_statem, :gen_event, :supervisor, :sys]
  @stores [:ets, :dets, :persistent_term, Application, :application]
  @built_in [Kernel, Process, :erlang]
  @process_functions [:whereis, :send, :alive?, :is_process_alive, :info, :process_info]
  @starts [:start, :start_link, :start_monitor]

  @spec start() :: atom
  def start, do: :ets.new(__MODULE__, [:named_table, :public])

  @doc "Whether the caller is part of a running script, and not on a node."
  @spec here?() :: boolean
  def here?, do: :persistent_term.get(Script, nil) != nil and not Remote.inside_on?()

  @doc "Whether a call may need a node. `module` is code if it is known only at run time."
  @spec watches?(term, atom) :: boolean
  def watches?(nil, _name), do: false

  def watches?(module, name),
    do: not is_atom(module) or stateful?(module, name) or Shadow.covers?(module)

  defp stateful?(module, name) when module in @built_in,
    do:
      name in [
        :node,
        :nodes,
        :is_alive,
        :registered,
        :disconnect_node,
        :apply | @process_functions
      ]

  defp stateful?(module, _name), do: module in @cluster or module in @servers or module in @stores

  @doc "Makes a call that the drill file has at `site`."
  @spec call(module, atom, [term], site) :: term
  def call(module, name, arguments, site) do
    # The table is for the processes that the call spawns.
    :ets.insert(__MODULE__, {:site, site})
    Process.put(__MODULE__, site)
    result = call_from(nil, module, name, arguments)
    # No node could run a closure of a shadow.
    if Shadow.closure_in?(result) and not Shadow.closure_in?(arguments),
      do: apply(module, name, arguments),
      else: result
  end

  @doc "Makes a call for the shadow of `caller`, which is nil for the drill file."
  @spec call_from(module | nil, module, atom, [term]) :: term
  def call_from(caller, module, :apply, [target, name, arguments]) when module in @built_in,
    do: call_from(caller, target, name, arguments)

  def call_from(caller, module, name, arguments) do
    cond do
      not stateful?(module, name) -> apply(Shadow.of(module), name, arguments)
      needs_node?(module, name, arguments, caller) -> refuse(caller, module, name, arguments)
      true -> apply(module, name, arguments)
    end
  end

  @doc "A digest of each setting of the user's applications, in this VM."
  @spec settings() :: %{{atom, term} => integer}
  def settings do
    for application <- Netsplit.Node.project().applications,
        {key, value} <- Application.get_all_env(application),
        into: %{},
        do: {{application, key}, :erlang.phash2(value)}
  end

  @doc "Notes which `settings/0` of a node differ from the configuration, and so are its state."
  @spec note_settings(map) :: true
  def note_settings(theirs) do
    ours = settings()
    keys = Map.keys(Map.merge(ours, theirs))
    :ets.insert(__MODULE__, for(key <- keys, ours[key] != theirs[key], do: {key}))
  end

  defp needs_node?(module, _name, _arguments, _caller) when module in @cluster, do: true

  defp needs_node?(:ets, name, [table | _], _caller),
    do:
      name != :new and (is_atom(table) or is_reference(table)) and
        (remote?(table) or :ets.info(table, :size) == :undefined)

  defp needs_node?(:dets, name, [table | _], _caller),
    do: name != :open_file and is_atom(table) and :dets.info(table) == :undefined

  # A library keeps only its caches there.
  defp needs_node?(:persistent_term, :get, [key | _], caller),
    do:
      (caller == nil or Places.user_module?(caller)) and
        :persistent_term.get(key, __MODULE__) == __MODULE__

  defp needs_node?(module, name, _arguments, caller)
       when module in @stores and name in [:put, :put_env, :set_env],
       do: Places.user_module?(caller)

  defp needs_node?(module, name, [application, key | _], _caller)
       when module in @stores and name in [:get_env, :fetch_env, :fetch_env!],
       do: :ets.member(__MODULE__, {application, key})

  defp needs_node?(module, name, arguments, caller) when module in @servers and name in @starts do
    names =
      for [_ | _] = options <- [List.last(arguments)],
          {:name, name} <- options,
          do: name

    Enum.any?(names ++ Enum.take(arguments, 1), &match?({:global, _}, &1)) or
      (names != [] and Places.user_module?(caller))
  end

  defp needs_node?(module, name, [server | _], _caller) when module in @servers,
    do:
      name in [:multi_call, :abcast] or
        (name not in [:child_spec, :init, :reply] and absent?(server))

  defp needs_node?(module, name, arguments, _caller) when module in @built_in do
    if name in @process_functions,
      do: absent?(hd(arguments)),
      else: arguments == [] or name in [:nodes, :disconnect_node]
  end

  defp needs_node?(_module, _name, _arguments, _caller), do: false

  defp absent?(name) when is_atom(name), do: Process.whereis(name) == nil
  defp absent?({:via, Registry, key}), do: absent?(elem(key, 0))
  defp absent?(server), do: is_tuple(server) or remote?(server)

  defp remote?(term), do: (is_pid(term) or is_reference(term)) and node(term) != node()

  @spec refuse(module | nil, module, atom, [term]) :: no_return
  defp refuse(caller, module, name, arguments) do
    site = Process.get(__MODULE__) || :ets.lookup_element(__MODULE__, :site, 2)

    why =
      if caller,
        do:
          ", but #{inspect(caller)} calls #{Exception.format_mfa(module, name, length(arguments))}"

    Ending.refuse(
      "runs on no node#{why}. Put the call inside `on`, as in `on(:a, #{site[:text]})`.",
      site
    )
  end
end
