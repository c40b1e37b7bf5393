defmodule Netsplit.Explore.Candidates do
  @moduledoc """
  Statically selects the public functions to explore: those that start or message processes, use a
  store, reveal the leader or, in a deploy, query the database.
  """

  alias Netsplit.Drill.Places
  alias Netsplit.Explore.{Effects, Graph, Modules}

  @typedoc "In a deploy, `changed` has the files that differ between the versions."
  @type options :: %{
          seed: integer,
          added: [String.t()],
          removed: [String.t()],
          changed: [Path.t()] | nil
        }
  @type t :: %{
          mfa: mfa,
          name: String.t(),
          reaches: MapSet.t(),
          modules: MapSet.t(module),
          does: [atom]
        }

  @max_candidates 48
  @otp_callbacks ~w(init start_link child_spec terminate code_change config_change module_info)a
  @removal_words ~w(crash stop kill delete remove reset clear drop destroy shutdown leave halt flush purge
              close terminate restart unregister expire evict invalidate empty finish end)

  # Calls that can reveal who the leader is without querying a server or table.
  @leader_lookup_calls [
    {:erlang, :node},
    {:erlang, :whereis},
    {Node, :self},
    {Process, :whereis},
    {GenServer, :whereis},
    {:global, :whereis_name},
    {:persistent_term, :get},
    {:atomics, :get},
    {:syn, :lookup},
    {Registry, :lookup},
    {Horde.Registry, :lookup}
  ]
  @config_reads for module <- [Application, :application],
                    name <- [:get_env, :fetch_env, :fetch_env!],
                    do: {module, name}
  @global_claim_calls for name <- [:register_name, :re_register_name, :set_lock, :trans],
                          do: {:global, name}
  @election_calls [
    {:erlang, :nodes},
    {Node, :list},
    {:net_kernel, :monitor_nodes} | @global_claim_calls
  ]
  @setter_calls [
    {:persistent_term, :put},
    {:persistent_term, :erase},
    {:atomics, :put},
    {Application, :put_env} | @global_claim_calls
  ]

  @server_libraries ~w(GenServer Agent GenStateMachine :gen_server :gen_statem :rpc :erpc :ra :khepri DeltaCrdt)
  @store_libraries ~w(:ets :mnesia Memento Cachex ConCache Nebulex)
  @write_prefixes ~w(put insert update write dirty_write dirty_update incr mutate cast abcast multicast process_command)

  @doc """
  Returns the candidates and a summary for the user. The summary's `unknown` lists the
  `--explore-with` and `--explore-without` patterns that match no function.
  """
  @spec find(options) :: {[t], map}
  def find(%{added: added, removed: removed, changed: changed} = options) do
    public =
      for module <- Modules.user_modules(),
          {name, arity} <- Modules.get(module).exports,
          do: {module, name, arity}

    wanted = [:starts, :calls, :sends, :stores, :asks] ++ if(changed, do: [:queries], else: [])

    judged =
      for mfa <- public,
          added? <- [Enum.any?(added, &matches?(mfa, &1))],
          public_api?(mfa) or (added? and inspect(elem(mfa, 0)) not in added),
          not has_lower_arity?(mfa) or
            Exception.format_mfa(elem(mfa, 0), elem(mfa, 1), elem(mfa, 2)) in added,
          candidate = build_candidate(mfa, added?),
          added? or Enum.any?(candidate.does, &(&1 in wanted)),
          do: {candidate, exclusion_reason(candidate, options)}

    allowed = for {candidate, nil} <- judged, do: candidate

    {chosen, over} =
      allowed
      |> Enum.sort_by(&priority(&1, allowed, options))
      |> Enum.split(@max_candidates)

    capped =
      Enum.map(
        over,
        &{&1, "only #{@max_candidates} functions are explored; another seed chooses others"}
      )

    left_out =
      for {%{name: name}, reason} <- judged ++ capped, reason, do: %{name: name, reason: reason}

    {Enum.sort_by(chosen, &trial_order(&1, chosen)),
     %{
       functions: Enum.sort(Enum.map(chosen, & &1.name)),
       leftOut: Enum.sort_by(left_out, & &1.name),
       unknown:
         Enum.reject(added ++ removed, fn pattern -> Enum.any?(public, &matches?(&1, pattern)) end)
     }}
  end

  @doc "Whether the first function is called by the second, directly or indirectly."
  @spec called_by?(t, t) :: boolean
  def called_by?(%{mfa: {module, name, _}}, %{mfa: {m, f, _}, reaches: reaches}),
    do: {module, name} != {m, f} and MapSet.member?(reaches, {:call, module, name})

  @doc "Whether two functions call or name the same module of the user."
  @spec related?(t, t) :: boolean
  def related?(one, other), do: not MapSet.disjoint?(one.modules, other.modules)

  defp referenced_user_modules(reaches) do
    for {:call, module, name} <- reaches,
        Places.user_module?(module),
        {:atom, atom} <- [{:atom, module} | Modules.get(module).functions[name] || []],
        Places.user_module?(atom),
        into: MapSet.new(),
        do: atom
  end

  # A pattern for the full arity also matches the lower arities that default arguments generate.
  defp matches?({module, name, arity}, pattern) do
    pattern in [
      inspect(module),
      "#{inspect(module)}.#{name}",
      "#{inspect(module)}.#{name}/#{arity}"
    ] or
      case Modules.get(module).defaults[{name, arity}] do
        {longer, _positions} -> matches?({module, name, longer}, pattern)
        nil -> false
      end
  end

  # Whether default arguments give the function a lower arity. Only the lowest is called, since
  # the defaults are valid values.
  defp has_lower_arity?({module, name, arity}) do
    %{defaults: defaults, exports: exports} = Modules.get(module)
    full = fn n -> elem(defaults[{name, n}] || {n, []}, 0) end
    Enum.any?(for {^name, n} when n < arity <- exports, do: full.(n) == full.(arity))
  end

  defp public_api?({module, name, arity}) do
    %{framework?: framework?, behaviours: behaviours, exports: exports} = Modules.get(module)

    not (framework? or name in @otp_callbacks or {:__impl__, 1} in exports or
           String.starts_with?("#{name}", ["_", "handle_", "MACRO-"]) or
           Enum.any?(behaviours, &callback?(&1, name, arity)))
  end

  # Lower arities count too, because default arguments generate them.
  defp callback?(behaviour, name, arity) do
    Enum.any?(library_callbacks(behaviour), fn {f, n} ->
      f == name and (n == arity or (n > arity and behaviour != Application))
    end)
  end

  defp library_callbacks(behaviour) do
    if not Places.user_module?(behaviour) and Code.ensure_loaded?(behaviour) and
         function_exported?(behaviour, :behaviour_info, 1),
       do: behaviour.behaviour_info(:callbacks),
       else: []
  end

  defp build_candidate({module, name, arity} = mfa, added?) do
    reaches = Graph.callees({:call, module, name})

    does =
      for {:call, m, f} <- reaches,
          not Places.user_module?(m),
          kind <- call_effects(inspect(m), "#{f}"),
          uniq: true,
          do: kind

    traits = [
      added: added?,
      writes: sets_term?(reaches),
      creates: hd(name_words(name)) in ~w(start create new open spawn ensure launch register),
      undoes: Enum.any?(name_words(name), &(&1 in @removal_words)),
      asks: does == [] and reveals_leader?(mfa, reaches),
      internal: does != [] and server_internal?({:call, module, name})
    ]

    %{
      mfa: mfa,
      name: Exception.format_mfa(module, name, arity),
      reaches: reaches,
      modules: referenced_user_modules(reaches),
      does: does ++ for({trait, true} <- traits, do: trait)
    }
  end

  # A function that also reads such a term may only be memoizing it.
  @spec sets_term?(MapSet.t()) :: boolean
  defp sets_term?(reaches) do
    calls = for {:call, module, name} <- reaches, do: {module, name}

    ({:persistent_term, :put} in calls and {:persistent_term, :get} not in calls) or
      ({Application, :put_env} in calls and not Enum.any?(@config_reads, &(&1 in calls)))
  end

  # Whether a zero-arity function may reveal the leader: a predicate that looks up a node, process
  # or flag, or a getter in a module that runs an election.
  defp reveals_leader?({module, name, 0}, reaches) do
    any? = fn calls, wanted -> Enum.any?(wanted, fn {m, f} -> {:call, m, f} in calls end) end
    elects? = any?.(Enum.concat(Map.values(Modules.get(module).functions)), @election_calls)

    not any?.(reaches, @setter_calls) and
      if elects?,
        do: any?.(reaches, @leader_lookup_calls ++ @config_reads),
        else: "#{name}" =~ ~r/^is_|\?$/ and any?.(reaches, @leader_lookup_calls)
  end

  defp reveals_leader?(_mfa, _reaches), do: false

  defp call_effects(module, name) do
    library = hd(String.split(module, "."))
    writes = if String.starts_with?(name, @write_prefixes), do: [:writes], else: []

    cond do
      module == "Ecto.Migrator" ->
        [:migrates]

      module == "Task.Supervisor" or (module in ["Node", ":erlang"] and name =~ "spawn") ->
        [:calls]

      name in ~w(start_child register_name whereis_or_register_name) ->
        [:starts]

      library in @server_libraries and name in ~w(start start_link) ->
        [:starts]

      library in @server_libraries ->
        [:calls | writes]

      library in @store_libraries ->
        [:stores | writes]

      name =~ "broadcast" or name in ~w(send publish multi_call) ->
        [:sends, :writes]

      module in ~w(Oban Ecto.Repo.Schema Ecto.Repo.Queryable Ecto.Adapters.SQL Postgrex Ash) ->
        [:queries | writes]

      true ->
        []
    end
  end

  # Whether another module's server callbacks call the function and no framework module does. Such
  # a function expects values that those servers built.
  defp server_internal?({_, module, _} = function) do
    {servers, web} =
      Modules.memoize(:callers, fn ->
        entries =
          for m <- Modules.user_modules(),
              {f, _} <- Modules.get(m).exports,
              Modules.get(m).framework? or "#{f}" =~ ~r/^(init$|terminate$|handle_)/,
              uniq: true,
              do: {:call, m, f}

        {web, servers} = Enum.split_with(entries, &Modules.get(elem(&1, 1)).framework?)

        {Enum.map(servers, &{elem(&1, 1), Graph.callees(&1)}),
         MapSet.new(Enum.flat_map(web, &Graph.callees/1))}
      end)

    function not in web and
      Enum.any?(servers, fn {server, reaches} -> server != module and function in reaches end)
  end

  defp exclusion_reason(%{mfa: {module, name, _} = mfa, does: does}, options) do
    cond do
      Enum.any?(options.removed, &matches?(mfa, &1)) -> "you left it out"
      :added in does -> nil
      effect = Effects.unsafe_reason({:call, module, name}) -> effect
      :migrates in does -> "it runs migrations"
      true -> nil
    end
  end

  defp name_words(name), do: String.split("#{name}", ["_", "!"])

  defp priority(%{does: does, reaches: reaches, name: name} = candidate, all, %{
         seed: seed,
         changed: changed
       }) do
    touched? =
      changed != nil and
        Enum.any?(reaches, fn {:call, module, function} ->
          Places.user_module?(module) and
            Enum.any?(
              [{:atom, module} | Modules.get(module).functions[function] || []],
              &(Places.module_location(elem(&1, 1))[:path] in changed)
            )
        end)

    {:added not in does, not touched?, :undoes in does,
     caller_count(candidate, all) > 0 and :asks not in does, :starts not in does,
     :erlang.phash2({seed, name})}
  end

  # Sort key: functions that start processes first, callers before their callees, removals last.
  defp trial_order(%{does: does} = candidate, all) do
    callers = caller_count(candidate, all)
    {:undoes in does, :starts not in does, callers > 0, :creates not in does, callers}
  end

  defp caller_count(candidate, all),
    do: Enum.count(all, &(:undoes not in &1.does and called_by?(candidate, &1)))
end
