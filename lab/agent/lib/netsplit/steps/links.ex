defmodule Netsplit.Steps.Links do
  @moduledoc """
  Redirects selected calls in compiled modules to a handler's `call/3`, and stores the resulting
  code for node b.
  """

  alias Netsplit.Rewrite
  alias Netsplit.Steps.State

  @spec relink([{module, binary}], module, (mfa -> term)) :: term
  def relink(beams, handler, chosen?) do
    imports = for {module, beam} <- beams, do: {module, beam, Rewrite.imports(beam)}
    calls = imports |> Enum.flat_map(&elem(&1, 2)) |> Enum.uniq() |> Enum.filter(chosen?)
    links = Module.concat(__MODULE__, "Batch#{State.increment(:links)}")
    named = Enum.with_index(calls, &{:"link_#{&2}", &1})
    if calls != [], do: load(links, compile_forwarder(links, named, {handler, :call}))
    targets = Map.new(named, fn {name, call} -> {call, {links, name}} end)

    for {module, beam, own} <- imports do
      if Enum.any?(own, &is_map_key(targets, &1)),
        do: load(module, Rewrite.relink(beam, targets)),
        else: State.put({:program, {:code, module}}, {module, beam})
    end
  end

  @doc "Compiles a module whose functions forward to `handler.callback(module, name, arguments)`."
  @spec compile_forwarder(module, [{atom, mfa}], {module, atom}) :: binary
  def compile_forwarder(module, functions, {handler, callback}) do
    forms =
      for {name, {m, f, arity}} <- functions do
        variables = for index <- 1..arity//1, do: {:var, 1, :"V#{index}"}
        arguments = [{:atom, 1, m}, {:atom, 1, f}, Rewrite.list(variables, 1)]
        body = Rewrite.remote_call(handler, callback, arguments, 1)
        {:function, 1, name, arity, [{:clause, 1, variables, [], [body]}]}
      end

    {:ok, _, code} =
      :compile.noenv_forms([{:attribute, 1, :module, module} | forms], [:export_all, :no_ssa_opt])

    code
  end

  @spec load(module, binary) :: {:module, module}
  def load(module, code) do
    State.put({:program, {:code, module}}, {module, code})

    file =
      with {:file, [_ | _] = file} <- :code.is_loaded(module),
           do: file,
           else: (_ -> ~c"#{module}.beam")

    {:module, _} = :code.load_binary(module, file, code)
  end
end
