defmodule Netsplit.ProjectFile do
  @moduledoc """
  Loads the `mix.exs` module on a node, since configuration and code may call it.

  Loading the compiler takes almost half of a node's boot. So a `mix.exs` that only defines
  functions and constants is compiled once, during the build. Otherwise each node compiles it.
  """

  @mix_file "mix.exs"

  @doc "Compiles `mix.exs` without loading it. Returns Base64, or nil if nodes cannot share it."
  @spec compile() :: String.t() | nil
  def compile do
    with {:ok, text} <- File.read(@mix_file),
         {:ok, {:defmodule, at, [name, [do: body]]}} <- Code.string_to_quoted(text),
         {[_], forms} <- Enum.split_with(Netsplit.Source.forms(body), &use_mix_project?/1),
         true <- Enum.all?(forms, &cacheable_form?/1) do
      options = Code.compiler_options(ignore_module_conflict: true)
      forms = [quote(do: @compile({:autoload, false})) | forms]
      module = {:defmodule, at, [name, [do: {:__block__, [], forms}]]}
      [{_, code}] = Code.compile_quoted(module, Path.expand(@mix_file))
      Code.compiler_options(options)
      Base.encode64(code)
    else
      _ -> nil
    end
  end

  @doc "Loads the result of `compile/0`, or compiles `mix.exs` if that was nil."
  @spec load(String.t() | nil) :: term
  def load(nil) do
    Netsplit.Compiler.load()
    Code.compile_file(@mix_file)
  end

  def load(compiled) do
    code = Base.decode64!(compiled)
    {:ok, {module, _}} = :beam_lib.md5(code)
    {:module, _} = :code.load_binary(module, [], code)
    # This is all that `use Mix.Project` does.
    Mix.Project.__after_compile__(%{__ENV__ | module: module, file: Path.expand(@mix_file)}, code)
  end

  defp use_mix_project?(form), do: match?({:use, _, [{:__aliases__, _, [:Mix, :Project]}]}, form)

  @doc "Whether a form in a module body compiles to the same code regardless of place and time."
  @spec cacheable_form?(Macro.t()) :: boolean
  def cacheable_form?({:@, _, [{name, _, [value]}]}) do
    name not in [:after_compile, :after_verify, :before_compile, :on_definition, :on_load] and
      Macro.quoted_literal?(value)
  end

  # Rejects functions with forms that run code at compile time or depend on the file's location.
  def cacheable_form?({kind, _, _} = form) when kind in [:def, :defp] do
    words = [:unquote, :unquote_splicing, :require, :import, :use, :__DIR__, :__ENV__]
    Enum.all?(for {name, _, _} <- Macro.prewalker(form), do: name not in words)
  end

  def cacheable_form?(_form), do: false
end
