defmodule Netsplit.Source.Modules do
  @moduledoc """
  The modules that a race file or a drill file defines. They have the names that the file gives
  them, and are compiled before its other code, which can so use their structs and macros.
  """

  @definitions [:defmodule, :defprotocol, :defimpl]
  @directives [:alias, :import, :require]
  @mark :netsplit_file

  @spec definition?(Macro.t()) :: boolean
  def definition?(form), do: match?({name, _, [_ | _]} when name in @definitions, form)

  @doc "Whether a race file or a drill file defined this loaded module."
  @spec from_file?(module) :: boolean
  def from_file?(module),
    do:
      :erlang.module_loaded(module) and List.keymember?(module.module_info(:attributes), @mark, 0)

  @doc """
  Compiles the module that holds a file's code. The modules in its body become top-level ones.
  Returns all that another node must load.
  """
  @spec compile!(Macro.t(), Path.t()) :: [{module, binary}]
  def compile!({:defmodule, meta, [name, [do: body]]}, file) do
    Process.put(__MODULE__, [])
    forms = flatten(body)
    {units, _directives} = Enum.flat_map_reduce(forms, [], &with_directives/2)
    rest = {:__block__, [], Enum.reject(forms, &definition?/1)}
    units = units ++ [{:defmodule, meta, [name, [do: rest]]}]
    modules = Enum.flat_map(units, &Code.compile_quoted(&1, file))
    modules ++ reopen_protocols(Keyword.keys(modules))
  end

  defp flatten({:__block__, _, forms}), do: Enum.flat_map(forms, &flatten/1)
  defp flatten(form), do: [form]

  defp with_directives({name, _, _} = form, above) when name in @directives,
    do: {[], above ++ [form]}

  defp with_directives(form, above) do
    if definition?(form),
      do: {[{:__block__, [], above ++ [prepend(form, &quote_claim/1)]}], above},
      else: {[], above}
  end

  @doc "Puts `code.(definition)` first in the body of each module in `form`, also of a nested one."
  @spec prepend(Macro.t(), (Macro.t() -> Macro.t())) :: Macro.t()
  def prepend(form, code) do
    Macro.postwalk(form, fn part ->
      with {name, meta, [_ | _] = arguments} when name in @definitions <- part,
           {[_ | _] = options, others} <- List.pop_at(arguments, -1),
           {:do, body} <- List.keyfind(options, :do, 0) do
        body = {:__block__, [], [code.(part) | flatten(body)]}
        {name, meta, others ++ [List.keyreplace(options, :do, 0, {:do, body})]}
      else
        _ -> part
      end
    end)
  end

  defp quote_claim({_, meta, _}),
    do: quote(do: unquote(__MODULE__).claim!(__MODULE__, __ENV__.file, unquote(meta[:line])))

  @doc "Runs first in the body of a file's module. Raises before it can replace another module."
  @spec claim!(module, Path.t(), pos_integer | nil) :: :ok
  def claim!(module, file, line) do
    earlier = Process.get(__MODULE__, [])

    if clash = clash(module, earlier) do
      text = "the module #{inspect(module)} #{clash}. Give this one another name."
      raise CompileError, file: file, line: line, description: text
    end

    Process.put(__MODULE__, [module | earlier])
    Module.register_attribute(module, @mark, persist: true)
    Module.put_attribute(module, @mark, true)
  end

  defp clash(module, earlier) do
    cond do
      module in earlier -> "is defined twice in this file"
      from_file?(module) -> nil
      Code.ensure_loaded?(module) -> "already exists in the project, a dependency or Elixir"
      true -> nil
    end
  end

  # A consolidated protocol ignores new implementations, so its original takes its place.
  defp reopen_protocols(modules) do
    protocols =
      for module <- modules,
          function_exported?(module, :__impl__, 1),
          uniq: true,
          do: module.__impl__(:protocol)

    for protocol <- protocols -- modules, path = original_path(protocol) do
      beam = File.read!(path)
      :code.purge(protocol)
      {:module, _} = :code.load_binary(protocol, String.to_charlist(path), beam)
      {protocol, beam}
    end
  end

  defp original_path(protocol) do
    :code.get_path()
    |> Enum.reject(&(Path.basename(&1) == "consolidated"))
    |> Enum.map(&Path.join(&1, "#{protocol}.beam"))
    |> Enum.find(&File.exists?/1)
  end
end
