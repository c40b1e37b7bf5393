defmodule Netsplit.Race.Operations do
  @moduledoc "The calls at which a process is paused, and what each does to shared state."

  @typedoc "`:message` is a request to a process, or a transaction, which may read or write."
  @type effect :: :read | :write | :message | :lock
  @type description :: %{
          optional(:tables) => [String.t()],
          optional(:settings) => [non_neg_integer],
          optional(:unlocks) => true,
          store: atom,
          effect: effect,
          label: String.t(),
          target: String.t() | nil
        }

  # Module => {store, reads, writes, messages}
  @operations %{
    :ets =>
      {:ets, ~w(lookup lookup_element member match match_object select select_count select_reverse
          tab2list foldl foldr first last next prev info whereis)a,
       ~w(new insert insert_new delete delete_object delete_all_objects take match_delete
          select_delete select_replace update_counter update_element rename)a, []},
    :dets =>
      {:dets, ~w(lookup member match match_object select foldl foldr)a,
       ~w(insert insert_new delete delete_object delete_all_objects update_counter)a, []},
    :atomics =>
      {:atomics, [:get], ~w(put add add_get sub sub_get exchange compare_exchange)a, []},
    :counters => {:atomics, [:get], ~w(put add sub)a, []},
    :persistent_term => {:persistent_term, [:get], [:put, :erase], []},
    Application => {:environment, [], [:put_env, :put_all_env, :delete_env], []},
    :application => {:environment, [], [:set_env, :unset_env], []},
    :global =>
      {:process, ~w(whereis_name registered_names)a,
       ~w(register_name re_register_name unregister_name)a, [:send]},
    :mnesia =>
      {:mnesia,
       ~w(read wread index_read match_object select all_keys table_info dirty_read dirty_index_read
          dirty_match_object dirty_select dirty_all_keys dirty_first dirty_last dirty_next)a,
       ~w(write delete delete_object clear_table dirty_write dirty_delete dirty_delete_object
          dirty_update_counter)a, ~w(transaction sync_transaction activity)a},
    Agent => {:process, [:get], ~w(update get_and_update cast start start_link stop)a, []},
    GenServer =>
      {:process, [:whereis], ~w(start start_link stop)a, ~w(call cast multi_call abcast)a},
    :gen_server => {:process, [], ~w(start start_link stop)a, ~w(call cast multi_call abcast)a},
    :gen_statem => {:process, [], ~w(start start_link stop)a, ~w(call cast)a},
    Process => {:process, [:whereis], [:register, :unregister], []},
    :erlang => {:process, ~w(whereis is_process_alive)a, [:register, :unregister], [:send]},
    Supervisor =>
      {:process, ~w(which_children count_children)a, ~w(start_child terminate_child)a, []},
    DynamicSupervisor =>
      {:process, ~w(which_children count_children)a, ~w(start_child terminate_child)a, []},
    Horde.DynamicSupervisor => {:process, [], ~w(start_child terminate_child)a, []},
    Registry =>
      {:process, ~w(lookup match select keys count dispatch)a,
       ~w(register unregister update_value)a, []},
    Horde.Registry => {:process, ~w(lookup select)a, ~w(register unregister update_value)a, []},
    :pg => {:process, ~w(get_members get_local_members)a, [:join, :leave], []},
    :syn => {:process, ~w(lookup members)a, ~w(register unregister join leave)a, [:publish]},
    :erpc => {:remote, [], [], ~w(call cast multicall multicast)a},
    :rpc => {:remote, [], [], ~w(call block_call cast multicall eval_everywhere abcast)a},
    Phoenix.PubSub =>
      {:pubsub, [], [],
       ~w(subscribe unsubscribe broadcast broadcast! broadcast_from broadcast_from!
          local_broadcast local_broadcast_from direct_broadcast direct_broadcast!)a},
    Phoenix.Channel.Server =>
      {:pubsub, [], [], ~w(broadcast broadcast! broadcast_from broadcast_from! local_broadcast)a},
    Cachex =>
      {:cache, ~w(get get! exists? exists?! ttl ttl! keys keys! size size!)a,
       ~w(put put! put_many put_many! update update! del del! take take! incr incr! decr decr!
          clear clear! expire expire! get_and_update get_and_update! fetch fetch!)a,
       [:transaction, :transaction!]},
    ConCache =>
      {:cache, [:get],
       ~w(put dirty_put insert_new update dirty_update delete get_or_store fetch_or_store)a,
       [:isolated]},
    Redix =>
      {:redis, [], [],
       ~w(command command! pipeline pipeline! transaction_pipeline transaction_pipeline!
          noreply_command noreply_command! noreply_pipeline noreply_pipeline!)a},
    :eredis => {:redis, [], [], [:q, :qp, :q_noreply]}
  }

  @table for {module, {store, reads, writes, messages}} <- @operations,
             {effect, functions} <- [read: reads, write: writes, message: messages],
             function <- functions,
             into: %{},
             do: {{module, function}, {store, effect}}

  @locks [{:global, :trans}, {:global, :set_lock}, {:global, :del_lock}]
  @sleeps [{Process, :sleep}, {:timer, :sleep}]
  @random [{:crypto, :strong_rand_bytes}] ++
            for(f <- ~w(uniform uniform_real normal bytes)a, do: {:rand, f}) ++
            for(f <- ~w(random shuffle take_random)a, do: {Enum, f})

  @redis_reads ~w(GET MGET EXISTS TTL PTTL HGET HMGET HGETALL HEXISTS LRANGE LLEN LINDEX SMEMBERS
                  SISMEMBER SCARD ZRANGE ZSCORE ZCARD ZCOUNT KEYS SCAN WATCH)

  @doc "The function of `Netsplit.Race.Hooks` that replaces a call, if there is one."
  @spec hook(module, atom) :: :shared | :lock | :sleep | :random | nil
  def hook(module, function) do
    cond do
      is_map_key(@table, {module, function}) -> :shared
      {module, function} in @locks -> :lock
      {module, function} in @sleeps -> :sleep
      {module, function} in @random -> :random
      true -> nil
    end
  end

  @doc "The modules that have a function with a hook."
  @spec modules() :: [module]
  def modules, do: Enum.uniq(Map.keys(@operations) ++ Keyword.keys(@sleeps ++ @random))

  @doc "Whether the call is one with which a Phoenix endpoint reads its own configuration."
  @spec endpoint_setting?(module, atom, [term]) :: boolean
  def endpoint_setting?(:persistent_term, :get, [{Phoenix.Endpoint, _} | _]), do: true

  def endpoint_setting?(:ets, :lookup, [table, _key]) when is_atom(table),
    do: function_exported?(table, :__sockets__, 0)

  def endpoint_setting?(_module, _function, _arguments), do: false

  @spec describe(module, atom, [term]) :: description
  def describe(module, _function, [_connection, command | _]) when module in [Redix, :eredis] do
    verbs = redis_verbs(command)
    effect = if Enum.all?(verbs, &(&1 in @redis_reads)), do: :read, else: :write
    %{store: :redis, effect: effect, label: "Redis " <> Enum.join(verbs, " "), target: nil}
  end

  def describe(module, function, arguments) do
    {store, effect} = Map.fetch!(@table, {module, function})
    target = target(store, arguments)
    label = Enum.join(["#{inspect(module)}.#{function}" | List.wrap(target)], " ")
    description = %{store: store, effect: effect, label: label, target: target}

    if store == :environment,
      do: Map.put(description, :settings, Netsplit.Race.Settings.ids(arguments)),
      else: description
  end

  defp target(store, [name | _]) when store in [:ets, :cache, :mnesia] and is_atom(name),
    do: inspect(name)

  defp target(_store, _arguments), do: nil

  defp redis_verbs([[first | _] | _] = commands) when not is_integer(first),
    do: Enum.flat_map(commands, &redis_verbs/1)

  defp redis_verbs([verb | _]) when is_binary(verb) or is_atom(verb) or is_list(verb),
    do: [String.upcase(to_string(verb))]

  defp redis_verbs(_other), do: []
end
