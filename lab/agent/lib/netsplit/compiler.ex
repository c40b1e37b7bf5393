defmodule Netsplit.Compiler do
  @moduledoc "Loads the compiler in one step, which is quicker than one module at a time."

  # Forces another module to be compiled first, so that `:code.all_loaded/0` below includes the
  # compiler passes of this Elixir and OTP version.
  require Netsplit.JSON

  @compiler_modules for {module, path} when is_list(path) <- :code.all_loaded(),
                        to_string(path) =~
                          ~r{/(compiler-[\d.]+/ebin/|elixir/ebin/(elixir_|Elixir.Module))},
                        do: module

  @spec load() :: term
  def load, do: :code.ensure_modules_loaded(@compiler_modules)
end
