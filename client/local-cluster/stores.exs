defmodule Netsplit.LocalNode.Stores do
  @moduledoc """
  Shows the call that forms each store which is not formed yet.
  Netsplit's snippets and designs form their store with `form/0` of a supervised module.
  """

  import Netsplit.LocalNode.Owner, only: [say: 1]

  @spec show_unformed(atom, [node]) :: :ok
  def show_unformed(app, nodes) do
    owners =
      for module <- Application.spec(app, :modules) || [],
          [form: 0, child_spec: 1] -- chunk(module, :exports) == [],
          do: {module, store_of(module)}

    for {module, store} <- owners, store && unformed?(store, module, owners, nodes) do
      name = inspect(module)
      say("#{name} is not formed yet. To form it, call this here, once: #{name}.form()")

      if store == :khepri,
        do: say("Then call this on each other node: #{name}.join(#{inspect(node())})")
    end

    :ok
  end

  defp store_of(module) do
    called = Enum.flat_map([module | called_by(module)], &called_by/1)
    Enum.find([:khepri, :mnesia, :ra], &(&1 in called))
  end

  defp unformed?(:khepri, _, _, nodes),
    do: ask(nodes, :khepri_cluster, :get_store_ids, []) == [[]]

  defp unformed?(:mnesia, _, _, nodes),
    do: ask(nodes, :mnesia, :system_info, [:use_dir]) == [false]

  # A module has its group's name among its atoms. A group with a computed name may be anyone's.
  defp unformed?(:ra, module, owners, nodes) do
    replies = ask(nodes, :ra_directory, :list_registered, [:default])
    others = Enum.uniq(Enum.flat_map(Keyword.keys(owners), &atoms_of/1)) -- atoms_of(module)
    Enum.all?(replies, &(is_list(&1) and Keyword.keys(&1) -- others == []))
  end

  defp atoms_of(module), do: for({_index, atom} <- chunk(module, :atoms), do: atom)

  defp ask(nodes, module, function, arguments),
    do: nodes |> Enum.map(&:rpc.call(&1, module, function, arguments, 5_000)) |> Enum.uniq()

  defp called_by(module), do: Enum.uniq(for {called, _, _} <- chunk(module, :imports), do: called)

  defp chunk(module, name) do
    with [_ | _] = path <- :code.which(module),
         {:ok, {_module, [{^name, entries}]}} <- :beam_lib.chunks(path, [name]),
         do: entries,
         else: (_no_file -> [])
  end
end
