defmodule Netsplit.Steps.Sandbox do
  @moduledoc """
  Runs node b's queries and mock calls on node a, where the test owns the sandbox and the mocks.
  """

  alias Netsplit.Patch
  alias Netsplit.Steps.{Journal, Links, Remote, State}

  @compile {:no_warn_undefined, [Ecto.Adapter, Ecto.Adapters.SQL.Sandbox, Ecto.Repo.Supervisor]}

  @sql_adapter_functions [
    sql_call: 5,
    checkout_or_transaction: 4,
    in_transaction?: 1,
    checked_out?: 1,
    rollback: 2,
    reduce: 6
  ]

  @spec install() :: term
  def install do
    for {module, functions, hook} <- [
          {Ecto.Adapters.SQL, @sql_adapter_functions, :run_sql_on_test_node},
          {Mox, [__dispatch__: 4], :forward_mock_call},
          {Req.Test, [call: 2, __fetch_plug__: 1], :forward_mock_call}
        ],
        Patch.exists?(module),
        do: Patch.wrap(module, functions, {__MODULE__, hook})
  end

  @doc false
  @spec forward_mock_call(atom, list, function) :: term
  def forward_mock_call(_name, arguments, original) do
    Remote.run_in_test_process(fn ->
      Journal.record_access(nil, :read)
      apply(original, arguments)
    end)
  end

  @doc false
  @spec run_sql_on_test_node(atom, list, function) :: term
  def run_sql_on_test_node(name, arguments, original) do
    if State.home?() do
      with [_, _, [_ | _] = query | _] when name == :sql_call <- arguments,
           do: Journal.record_access(nil, sql_access_kind(List.last(query)))

      with_owner(arguments, original)
    else
      caller = self()

      Remote.run_in_test_process(fn ->
        run_sql_on_test_node(name, Enum.map(arguments, &localize_argument(&1, caller)), original)
      end)
    end
  end

  defp sql_access_kind(%{statement: text}), do: sql_access_kind(text)

  defp sql_access_kind(text) do
    start =
      State.try_or_default(
        fn -> text |> IO.iodata_to_binary() |> String.trim_leading() |> binary_part(0, 6) end,
        ""
      )

    if String.upcase(start, :ascii) in ~w(INSERT UPDATE DELETE), do: :write, else: :read
  end

  defp localize_argument(%{repo: repo, pid: _}, _caller), do: Ecto.Adapter.lookup_meta(repo)

  defp localize_argument(body, caller) when is_function(body, 0),
    do: fn -> Remote.run_in(caller, body) end

  defp localize_argument(argument, _caller), do: argument

  # Retries with a sandbox connection on an ownership error. Once `test_helper.exs` has run,
  # queries during a boot have no owner and would crash the application.
  defp with_owner(arguments, original) do
    apply(original, arguments)
  rescue
    error ->
      if ownerless?(error),
        do: borrow_connection(arguments, original),
        else: reraise(error, __STACKTRACE__)
  else
    {:error, error} ->
      if ownerless?(error), do: borrow_connection(arguments, original), else: {:error, error}

    result ->
      result
  end

  defp ownerless?(error),
    do: is_struct(error, DBConnection.OwnershipError) and State.second_node_joined?()

  defp borrow_connection(arguments, original) do
    repo = Enum.find(arguments, &is_map/1).repo

    if Ecto.Adapters.SQL.Sandbox.allow(repo, State.get(:tester), self()) == :ok do
      apply(original, arguments)
    else
      Ecto.Adapters.SQL.Sandbox.checkout(repo)
      tap(apply(original, arguments), fn _ -> Ecto.Adapters.SQL.Sandbox.checkin(repo) end)
    end
  end

  @doc """
  Starts a supervised Repo outside the supervision tree, so that it and the test's transaction
  survive an application restart.
  """
  @spec start_repo(list) :: term
  def start_repo([repo, application, adapter, options] = arguments) do
    supervised? = match?({:supervisor, _, _}, Process.get(:"$initial_call"))

    if supervised? and :application.get_application() != :undefined and
         Keyword.get(options, :name, repo) == repo do
      options = if State.home?(), do: options, else: Keyword.put(options, :pool_size, 1)
      start = fn _ -> Ecto.Repo.Supervisor.start_link(repo, application, adapter, options) end

      if Process.whereis(repo) == nil,
        do: {:ok, _} = Agent.get(:ets.info(State, :owner), start, :infinity)

      Agent.start_link(fn -> repo end)
    else
      apply(Ecto.Repo.Supervisor, :start_link, arguments)
    end
  end

  @doc "Builds a forwarding module for node b for each mock that `test_helper.exs` defined."
  @spec mock_forwarders() :: [tuple]
  def mock_forwarders do
    for {module, file} <- :code.all_loaded(),
        file == [],
        function_exported?(module, :__mock_for__, 0) do
      functions =
        for {name, arity} <- module.module_info(:exports),
            name != :module_info,
            do: {name, {module, name, arity}}

      {{:program, {:code, module}},
       {module, Links.compile_forwarder(module, functions, {__MODULE__, :apply_in_test_process})}}
    end
  end

  @doc false
  @spec apply_in_test_process(module, atom, list) :: term
  def apply_in_test_process(module, function, arguments),
    do: Remote.run_in_test_process(fn -> apply(module, function, arguments) end)
end
