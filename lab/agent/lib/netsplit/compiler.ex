defmodule Netsplit.Compiler do
  @moduledoc "Loads the compiler in one step, which is quicker than one module at a time."

  # Once another module has been compiled, this VM has loaded the passes that its versions use.
  require Netsplit.JSON

  @modules for {module, path} when is_list(path) <- :code.all_loaded(),
               to_string(path) =~
                 ~r{/(compiler-[\d.]+/ebin/|elixir/ebin/(elixir_|Elixir.Module))},
               do: module

  @spec load() :: term
  def load, do: :code.ensure_modules_loaded(@modules)
end
