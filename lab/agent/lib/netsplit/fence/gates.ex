defmodule Netsplit.Fence.Gates do
  @moduledoc """
  Routes the program, socket and file primitives listed below through the fence, except in the
  agent's modules. Those must be the same in every VM, or their closures could not run in another.

  Most primitives are in NIF modules, which cannot be replaced. So each calling module's import
  table is redirected here, at installation or when it is loaded. That includes `:erlang`, which
  covers `open_port/2` and code loading.
  """

  alias Netsplit.Fence.{Disk, Network, Programs, Sockets}
  alias Netsplit.Rewrite

  # Each function is intercepted in arities 1 to 5, because they differ between OTP releases.
  gates = [
    {__MODULE__, :erts_internal, ~w(prepare_loading)a},
    {Programs, :erts_internal, ~w(open_port port_command)a},
    {Network, :inet_gethost_native, ~w(gethostbyname)a},
    {Network, :prim_inet, ~w(connect async_connect connectx sendto sendmsg send sendfile)a},
    {Network, :prim_socket, ~w(connect sendto sendmsg sendmmsg send sendv sendfile)a},
    {Network, :prim_inet, ~w(bind listen)a},
    {Network, :prim_socket, ~w(bind listen)a},
    {Disk, :prim_file, Disk.intercepted_functions()}
  ]

  links =
    for {handler, module, names} <- gates, name <- names, arity <- 1..5, into: %{} do
      gate = :"#{module}:#{name}"
      arguments = Macro.generate_arguments(arity, __MODULE__)

      @doc false
      def unquote(gate)(unquote_splicing(arguments)),
        do: pass(unquote(handler), unquote(module), unquote(name), unquote(arguments))

      {{module, name, arity}, {__MODULE__, gate}}
    end

  @import_redirects links
  @primitive_module_names for {_, module, _} <- gates, uniq: true, do: Atom.to_string(module)

  # A module that is loaded while the fence is down needs its gates too.
  defp pass(handler, module, name, arguments) do
    if handler == __MODULE__ or Netsplit.Fence.raised?(),
      do: handler.call(module, name, arguments),
      else: apply(module, name, arguments)
  end

  @spec install() :: :ok
  def install do
    # Preload these: the code server runs the hooks too, and cannot load a module while doing so.
    own = [Netsplit.Fence, Disk, Network, Programs, Sockets, Rewrite, Netsplit.JSON]
    :ok = :code.ensure_modules_loaded(own ++ [:beam_lib, :binary, :sets, :maps, Map, Atom])
    agent = :filename.dirname(:code.which(__MODULE__))
    {:ok, files} = :prim_file.list_dir(agent)

    :persistent_term.put(
      __MODULE__,
      Map.new(files, &{List.to_atom(:filename.rootname(&1)), true})
    )

    for {module, [_ | _] = file} <- :code.all_loaded(),
        :filename.dirname(file) != agent,
        {:ok, beam} <- [:prim_file.read_file(file)],
        do: reload(module, beam)

    case :code.get_object_code(:erlang) do
      {_, beam, _} -> true = reload(:erlang, beam)
      :error -> raise "the fence needs erlang.beam, which this installation of Erlang lacks."
    end

    :ok
  end

  defp reload(module, <<31, 139, _::binary>> = zipped), do: reload(module, :zlib.gunzip(zipped))

  defp reload(module, beam) do
    with code when code != beam <- relink_primitives(beam) do
      :code.purge(module)
      {:module, ^module} = :erlang.load_module(module, code)
      true
    end
  end

  @doc false
  @spec call(:erts_internal, :prepare_loading, [term]) :: term
  def call(:erts_internal, :prepare_loading, [module, beam]) do
    own? = is_map_key(:persistent_term.get(__MODULE__), module)
    :erts_internal.prepare_loading(module, if(own?, do: beam, else: relink_primitives(beam)))
  end

  defp relink_primitives(beam) do
    with true <- is_binary(beam) and :binary.match(beam, @primitive_module_names) != :nomatch,
         {:ok, {_, [imports: imports]}} <- :beam_lib.chunks(beam, [:imports]),
         true <- :lists.any(&is_map_key(@import_redirects, &1), imports) do
      Rewrite.relink(beam, @import_redirects)
    else
      _ -> beam
    end
  end
end
