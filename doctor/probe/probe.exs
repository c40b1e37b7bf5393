# Netsplit probe: reads the state of this node and of the nodes that it is connected to.
# It changes nothing, joins no other node, and prints no cookie or secret.
# It tests epmd and the distribution port of peers, and of the nodes that discovery lists.
# It has no quotes, so that it can be nested in any shell command.
# It spells out no error, because a shell echoes it into the text that doctor reads.
(fn ->
   timeout = 5_000

   # Like :erpc.call/4, but linked: a reader that times out takes its call with it.
   # Only named functions are called, so a peer may run another build or plain Erlang.
   call_at = fn priority, node, module, function, args ->
     true = node in [node() | Node.list(:connected)]
     options = [:link, reply: :error_only, priority: priority]
     :erlang.spawn_request(node, :erpc, :execute_call, [:probe, module, function, args], options)

     receive do
       {:EXIT, _pid, {:probe, :return, value}} -> value
       {:spawn_reply, _, :error, why} -> if to_string(why) =~ ~s(limit), do: throw(:no_process)
       _failure -> nil
     end
   end

   call = &call_at.(:normal, &1, &2, &3, &4)

   # For counters only. Out of descriptors, net_kernel retries accept in a loop at this priority.
   urgent = &call_at.(:max, &1, &2, &3, &4)

   setting = &call.(&1, :application, :get_env, [:kernel, &2, nil])
   text = &if(is_list(&1), do: to_string(&1))
   address = &if(is_tuple(&1), do: to_string(:inet.ntoa(&1)), else: &1 && to_string(&1))

   flag = fn node, name ->
     case call.(node, :init, :get_argument, [name]) do
       {:ok, [values | _]} -> Enum.join(values)
       _ -> nil
     end
   end

   without_charlists = fn
     [first | _], _ when is_integer(first) -> ~s(text)
     [first | rest], f -> [f.(first, f) | f.(rest, f)]
     term, f when is_tuple(term) -> List.to_tuple(Enum.map(Tuple.to_list(term), &f.(&1, f)))
     term, f when is_map(term) -> Map.new(Map.to_list(term), &f.(&1, f))
     term, _ -> term
   end

   without_strings = fn term, limit ->
     options = [printable_limit: 0, binaries: :as_strings, charlists: :as_lists, structs: false]
     inspect(without_charlists.(term, without_charlists), [{:limit, limit} | options])
   end

   distribution = fn node ->
     arguments = Enum.map(call.(node, :init, :get_plain_arguments, []), &to_string/1)
     started = call.(node, :erlang, :system_info, [:start_time])
     now = call.(node, :erlang, :monotonic_time, [])

     %{
       visible: call.(node, :erlang, :nodes, [:visible]),
       hidden: call.(node, :erlang, :nodes, [:hidden]),
       is_hidden: flag.(node, :hidden) != nil,
       is_shell: flag.(node, :remsh) != nil or ~s(--remsh) in arguments,
       long_names: call.(node, :net_kernel, :longnames, []),
       protocol: flag.(node, :proto_dist) || :inet_tcp,
       interface: address.(setting.(node, :inet_dist_use_interface)),
       allowed: with({:ok, nodes} <- call.(node, :net_kernel, :allowed, []), do: nodes),
       tick_time: call.(node, :net_kernel, :get_net_ticktime, []),
       prevent_overlap: setting.(node, :prevent_overlapping_partitions),
       connect_all:
         setting.(node, :connect_all) != false and flag.(node, :connect_all) != ~s(false),
       auto_connect: setting.(node, :dist_auto_connect),
       global_groups: setting.(node, :global_groups) not in [nil, []],
       otp: text.(call.(node, :erlang, :system_info, [:otp_release])),
       release: text.(call.(node, :os, :getenv, [~c(RELEASE_NAME)])),
       creation: call.(node, :erlang, :system_info, [:creation]),
       uptime: call.(node, :erlang, :convert_time_unit, [now - started, :native, :second])
     }
   end

   epmd = fn node ->
     module = flag.(node, :epmd_module) || setting.(node, :epmd_module) || :erl_epmd
     standard = to_string(module) == ~s(erl_epmd)
     fixed = flag.(node, :erl_epmd_port) || setting.(node, :erl_epmd_node_listen_port) || 0
     fixed = String.to_integer(to_string(fixed))
     used = standard and fixed == 0

     # net_kernel owns the listening socket.
     kernel = call.(node, :erlang, :whereis, [:net_kernel])
     {:links, links} = call.(node, :erlang, :process_info, [kernel, :links]) || {:links, []}

     listens =
       for link <- links, is_port(link), {:ok, n} <- [call.(node, :inet, :port, [link])], do: n

     names =
       case used && call.(node, :erl_epmd, :names, [{127, 0, 0, 1}]) do
         {:ok, names} -> Map.new(names)
         _ -> nil
       end

     %{
       used: used,
       port: flag.(node, :epmd_port) || ~s(4369),
       names: names,
       listens: List.first(listens),
       dials: if(standard and fixed > 0, do: fixed)
     }
   end

   # Strings in a value are left out. Of a flag that may hold a secret, only its presence is read.
   settings = fn node ->
     kernel =
       for name <- ~w(
             net_setuptime net_tickintensity net_ticker_spawn_options dist_auto_connect
             dist_listen dist_nodelay start_distribution epmd_module inet_backend
             inet_dist_listen_min inet_dist_listen_max inet_dist_listen_options
             inet_dist_connect_options inet_default_listen_options inet_default_connect_options
             global_groups global_connect_retries sync_nodes_timeout
           )a,
           value <- [setting.(node, name)],
           value != nil,
           do: {name, without_strings.(value, 50)}

     flags =
       for name <- ~w(epmd_module start_epmd no_epmd dist_listen nocookie)a,
           value = flag.(node, name),
           do: {~s(-#{name}), if(value == ~s(), do: :set, else: value)}

     given = Keyword.keys(call.(node, :init, :get_arguments, []))
     secret = ~w(setcookie ssl_dist_opt ssl_dist_optfile)a
     present = for name <- secret, name in given, do: {~s(-#{name}), :set}
     buffer = call.(node, :erlang, :system_info, [:dist_buf_busy_limit])
     Map.new([{~s(+zdbbl), to_string(div(buffer, 1024))} | kernel ++ flags ++ present])
   end

   limits = fn node ->
     info = &urgent.(node, :erlang, :system_info, [&1])
     keys = ~w(port_count port_limit process_count process_limit atom_count atom_limit)a
     polling = List.flatten(List.wrap(info.(:check_io)))
     counts = Map.put(Map.new(keys, &{&1, info.(&1)}), :max_fds, polling[:max_fds])

     # Only Linux has this directory, and listing it takes a descriptor itself.
     case counts.port_count < 50_000 && urgent.(node, :prim_file, :list_dir, [~c(/proc/self/fd)]) do
       {:ok, open} -> Map.put(counts, :fd_count, length(open) - 1)
       {:error, why} -> Map.put(counts, :fd_count, to_string(why) =~ ~s(mfile) && counts.max_fds)
       _ -> counts
     end
   end

   # Three samples tell a stall from a busy moment.
   sampled = fn read ->
     &for(pause <- [0, 500, 500], :ok <- [Process.sleep(pause)], do: read.(&1))
   end

   load = fn node ->
     unsent =
       for {peer, port} <- urgent.(node, :erlang, :system_info, [:dist_ctrl]),
           is_port(port),
           {:ok, stat} <- [urgent.(node, :inet, :getstat, [port, [:send_oct, :send_pend]])],
           stat[:send_pend] > 0,
           into: %{},
           do: {peer, %{bytes: stat[:send_pend], sent: stat[:send_oct] - stat[:send_pend]}}

     locks = urgent.(node, :ets, :lookup, [:global_locks, :global]) || []

     %{
       run_queue: urgent.(node, :erlang, :statistics, [:total_run_queue_lengths]),
       schedulers: urgent.(node, :erlang, :system_info, [:schedulers_online]),
       unsent: unsent,
       lock: for({_, _, [{pid, ref} | _]} <- locks, do: {node(pid), :erlang.phash2(ref)})
     }
   end

   # Registered processes that are suspended or have messages waiting. No message is read or sent.
   processes = fn node ->
     names = Enum.take(call.(node, :erlang, :registered, []), 2_000)
     pids = Enum.filter(call.(node, :lists, :map, [&:erlang.whereis/1, names]), &is_pid/1)
     keys = ~w(registered_name status current_function message_queue_len)a
     request = [&:erlang.process_info/2, pids, Enum.map(pids, fn _ -> keys end)]

     found =
       for [{_, name}, {_, status}, {_, at}, {_, queue}] <-
             call.(node, :lists, :zipwith, request),
           queue > 0 or status == :suspended or match?({:sys, :suspend_loop, _}, at),
           do: %{name: name, status: status, at: at, queue: queue}

     Enum.take(Enum.sort_by(found, &(-&1.queue)), 20)
   end

   applications = fn node ->
     for {name, _, version} <- call.(node, :application, :which_applications, []),
         into: %{},
         do: {name, text.(version)}
   end

   # The error of a sample is at most half of its round trip, so the fastest one is kept.
   clock = fn node ->
     for module <- [:os, :erlang], into: %{} do
       samples =
         for _ <- 1..5 do
           sent = module.system_time(:millisecond)
           remote = call.(node, module, :system_time, [:millisecond])
           half = div(abs(module.system_time(:millisecond) - sent), 2)
           %{offset: remote - sent - half, error: half + 2}
         end

       {module, Enum.min_by(samples, & &1.error)}
     end
   end

   # Strings in a name may be secret, so they are left out, and a hash tells names apart.
   global = fn node ->
     entries =
       with {entries, _more} <- call.(node, :ets, :match_object, [:global_names, :_, 200]),
            do: entries

     names =
       for entry <- List.wrap(entries), is_tuple(entry), name = elem(entry, 0) do
         label = without_strings.(name, 5)
         %{name: label, hash: :erlang.phash2(name, 2 ** 32), holder: node(elem(entry, 1))}
       end

     %{count: call.(node, :ets, :info, [:global_names, :size]), names: names}
   end

   # From the table behind :mnesia.system_info/1, which would call the other nodes.
   mnesia = fn node ->
     value = &call.(node, :ets, :lookup_element, [:mnesia_gvar, &1, 2])

     unreadable =
       call.(node, :ets, :match_object, [:mnesia_gvar, {{:_, :where_to_read}, :nowhere}])

     %{
       status: value.(:mnesia_status) || :stopped,
       members: (value.({:schema, :disc_copies}) || []) ++ (value.({:schema, :ram_copies}) || []),
       on_disc: value.({:schema, :disc_copies}),
       running: value.({:current, :db_nodes}),
       tables: Enum.take(Enum.sort(value.({:schema, :tables}) || []) -- [:schema], 100),
       unreadable: for({{table, _}, _} <- unreadable || [], do: table)
     }
   end

   # Local queries only: any other would go to a leader that may be gone.
   ra = fn node ->
     servers = Enum.sort(call.(node, :ets, :tab2list, [:ra_state]) || [])

     for server <- Enum.take(servers, 50),
         [name, state | voter] = Tuple.to_list(server),
         call.(node, :erlang, :whereis, [name]) != :undefined do
       members =
         case call.(node, :ra, :members, [{:local, {name, node}}, 2_000]) do
           {:ok, members, _} -> members
           _ -> nil
         end

       metrics = call.(node, :ra, :key_metrics, [{name, node}]) || %{}
       term = metrics[:term] || call.(node, :ets, :lookup_element, [:ra_metrics, name, 2])
       %{name: name, state: state, membership: List.first(voter), members: members, term: term}
     end
   end

   # Only the options that say whom to dial are printed. DNS is asked as discovery asks it.
   topology = fn node, strategy, config ->
     query = config[:query] || config[:service]

     base =
       config[:node_basename] || config[:application_name] || config[:kubernetes_node_basename]

     resolver = config[:resolver]
     lookup = &call.(node, :inet_res, :lookup, [to_charlist(query), :in, &1])

     addresses =
       case strategy do
         Cluster.Strategy.DNSPoll ->
           if resolver,
             do: call.(node, :erlang, :apply, [resolver, [query]]),
             else: lookup.(:a) ++ lookup.(:aaaa)

         Cluster.Strategy.Kubernetes.DNS ->
           case resolver && call.(node, :erlang, :apply, [resolver, [to_charlist(query)]]) do
             {:ok, hostent} -> elem(hostent, 5)
             _ -> if resolver, do: [], else: lookup.(:a)
           end

         _ ->
           nil
       end

     dialled = addresses && Enum.map(addresses, &~s(#{base}@#{address.(&1)}))
     hosts = if strategy == Cluster.Strategy.Epmd, do: config[:hosts] || []
     once = [Cluster.Strategy.Epmd, Cluster.Strategy.LocalEpmd, Cluster.Strategy.ErlangHosts]

     %{
       strategy: strategy,
       query: addresses && query,
       nodes: dialled || hosts,
       retries: strategy not in once or is_integer(config[:timeout])
     }
   end

   discovered_by = fn
     node, pid, {:supervisor, Cluster.Supervisor, _} ->
       for {id, child, _, _} <- call.(node, :supervisor, :which_children, [pid]) do
         {:ok, %{start: {strategy, _, [[state]]}}} =
           call.(node, :supervisor, :get_childspec, [pid, id])

         info = call.(node, :erlang, :process_info, [child, :current_function])
         suspended = match?({_, {:sys, :suspend_loop, _}}, info)
         Map.put(topology.(node, strategy, state.config), :suspended, suspended)
       end

     node, pid, {DNSCluster, :init, _} ->
       state = call.(node, :sys, :get_state, [pid])

       for entry <- List.wrap(state.query) do
         {base, query} = if is_tuple(entry), do: entry, else: {state.basename, entry}
         types = state[:resource_types] || [:a, :aaaa]
         addresses = Enum.flat_map(types, &call.(node, state.resolver, :lookup, [query, &1]))

         %{
           strategy: DNSCluster,
           query: query,
           nodes: Enum.map(addresses, &~s(#{base}@#{address.(&1)})),
           retries: true
         }
       end

     _node, _pid, _other ->
       []
   end

   # On a node with many processes, only those with a name are searched.
   discovery = fn node ->
     map = &call.(node, :lists, :map, [&1, &2])
     loaded = true in map.(&:erlang.module_loaded/1, [Cluster.Supervisor, DNSCluster])
     complete = call.(node, :erlang, :system_info, [:process_count]) < 10_000

     pids =
       cond do
         not loaded ->
           []

         complete ->
           call.(node, :erlang, :processes, [])

         true ->
           Enum.filter(map.(&:erlang.whereis/1, call.(node, :erlang, :registered, [])), &is_pid/1)
       end

     found =
       Enum.zip_with(
         pids,
         map.(&:proc_lib.translate_initial_call/1, pids),
         &discovered_by.(node, &1, &2)
       )

     %{complete: complete, topologies: Enum.concat(found)}
   end

   readers = [
     distribution: distribution,
     epmd: epmd,
     settings: settings,
     limits: limits,
     load: sampled.(load),
     processes: sampled.(processes),
     applications: applications,
     clock: clock,
     global: global,
     mnesia: mnesia,
     ra: ra,
     discovery: discovery
   ]

   # A peer sends what a call logs to its group leader, and would dial the node of rpc for that.
   detach = fn ->
     Process.flag(:trap_exit, true)
     Process.group_leader(self(), Process.whereis(:user) || Process.whereis(:init))
   end

   # An error is not printed, since it may quote the configuration.
   read = fn {node, {_part, reader}} ->
     detach.()

     try do
       %{value: reader.(node)}
     catch
       :no_process -> %{error: :no_process}
       _, _ -> %{error: :failed}
     end
   end

   jobs = for node <- [node() | Node.list(:connected)], reader <- readers, do: {node, reader}

   header = %{
     node: node(),
     part: :probe,
     value: %{time: System.os_time(:second), timeout: timeout}
   }

   options = [timeout: timeout, on_timeout: :kill_task, max_concurrency: length(jobs)]

   records =
     Enum.zip_with(jobs, Enum.to_list(Task.async_stream(jobs, read, options)), fn
       {node, {part, _}}, {:ok, result} -> Map.merge(result, %{node: node, part: part})
       {node, {part, _}}, {:exit, _} -> %{node: node, part: part, error: :timeout}
     end)

   # The steps of a connection before its handshake. The socket closes unused with the call.
   dial = fn {node, peer, {family, fixed}} ->
     detach.()
     [base, host] = Enum.map(String.split(peer, ~s(@), parts: 2), &to_charlist/1)
     ports = &if(fixed, do: {:ok, [{base, fixed}]}, else: call.(node, :erl_epmd, :names, [&1]))

     with {:dns, {:ok, ip}} <- {:dns, call.(node, :inet, :getaddr, [host, family, 1_000])},
          {:epmd, {:ok, names}} <- {:epmd, ports.(ip)},
          {:name, {_, port}, _} <- {:name, List.keyfind(names, base, 0), names} do
       case call.(node, :gen_tcp, :connect, [ip, port, [family], 1_500]) do
         {:ok, _socket} -> %{port: port}
         {:error, reason} -> %{failed: :port, port: port, reason: reason}
         _ -> nil
       end
     else
       {:name, nil, names} -> %{failed: :name, names: Map.new(names)}
       {step, {:error, reason}} -> %{failed: step, reason: reason}
       _ -> nil
     end
   end

   parts = for %{value: value} = one <- records, into: %{}, do: {{one.node, one.part}, value}

   # A connection stops a VM that is out of processes, and stalls one that is out of descriptors.
   strained =
     for %{part: :limits, node: node} = record <- records,
         read = record[:value] || %{},
         {count, limit} <- [
           process_count: :process_limit,
           port_count: :port_limit,
           port_count: :max_fds,
           fd_count: :max_fds
         ],
         read == %{} or (is_integer(read[limit]) and (read[count] || 0) > 0.9 * read[limit]),
         do: to_string(node)

   dials =
     for {{node, :distribution}, %{is_shell: false, visible: visible} = own} <- parts,
         %{used: used, dials: fixed} <- [parts[{node, :epmd}]],
         is_list(visible) and (used or fixed != nil),
         family = if(to_string(own.protocol) =~ ~s(inet6), do: :inet6, else: :inet),
         listed =
           Enum.flat_map(parts[{node, :discovery}][:topologies] || [], &List.wrap(&1.nodes)),
         known = for(n <- visible ++ listed, is_atom(n) or is_binary(n), do: to_string(n)),
         others =
           Enum.filter(Enum.uniq(known) -- strained, &(&1 != to_string(node) and &1 =~ ~s(@))),
         sorted = Enum.sort_by(others, &(&1 != to_string(node()))),
         peer <- Enum.take(sorted, if(node == node(), do: 64, else: 8)),
         do: {node, peer, {family, fixed}}

   options = [timeout: 3_000, on_timeout: :kill_task, max_concurrency: length(dials) + 1]

   reach =
     Enum.zip(dials, Enum.to_list(Task.async_stream(dials, dial, options)))
     |> Enum.group_by(fn {{node, _, _}, _} -> node end, fn
       {{_, peer, _}, {:ok, result}} -> result && Map.put(result, :peer, peer)
       {{_, peer, _}, {:exit, _}} -> %{peer: peer, failed: :epmd, reason: :timeout}
     end)

   records = records ++ for({node, all} <- reach, do: %{node: node, part: :reach, value: all})

   # The nodes for which Node.set_cookie/2 was called here. Cookies never leave the node.
   listed =
     for %{value: %{topologies: all}} <- records, %{nodes: [_ | _] = nodes} <- all, do: nodes

   peers = Enum.filter(Enum.uniq(Enum.concat([Node.list(:known) | listed])), &is_atom/1)

   exceptions =
     Enum.filter(peers, &(Node.alive?() and :erlang.get_cookie(&1) != Node.get_cookie()))

   records = [header, %{node: node(), part: :other_cookie_for, value: exceptions} | records]

   # JSON with percent-encoded strings. 34 is the double quote, 37 percent and 92 the backslash.
   string =
     &[34, URI.encode(to_string(&1), fn c -> c in 32..126 and c not in [34, 37, 92] end), 34]

   json = fn
     nil, _ ->
       ~s(null)

     value, _ when is_boolean(value) or is_integer(value) ->
       to_string(value)

     value, _ when is_atom(value) or is_binary(value) ->
       string.(value)

     value, json when is_tuple(value) ->
       json.(Tuple.to_list(value), json)

     value, json when is_list(value) ->
       [?[, Enum.map_intersperse(value, ?,, &json.(&1, json)), ?]]

     %{} = value, json ->
       [
         ?{,
         Enum.map_intersperse(Map.to_list(value), ?,, fn {k, v} ->
           [string.(k), ?:, json.(v, json)]
         end),
         ?}
       ]

     _other, _ ->
       ~s(null)
   end

   run = :erlang.phash2({node(), make_ref(), System.os_time()})

   for {record, index} <- Enum.with_index(records, 1) do
     IO.puts([~s(netsplit-probe v1 #{run} #{index}/#{length(records)} ), json.(record, json)])
   end

   :ok
 end).()
