defmodule Netsplit.Fence.MixStart do
  @moduledoc """
  Fences Mix while it reads `mix.exs` and `config/config.exs`. The fence is then lowered, because
  compilers such as elixir_make start programs and download files.
  """

  alias Netsplit.Fence

  @settings_env_var "NETSPLIT_FENCE"

  @doc "The `TMPDIR` stays the shell's: a setting may hold it, and be compiled into the build."
  @spec enclose() :: :ok
  def enclose do
    settings = :erlang.binary_to_term(Base.decode64!(System.fetch_env!(@settings_env_var)))
    System.delete_env(@settings_env_var)
    {variables, temporary} = {System.get_env(), System.tmp_dir!()}
    writable = [temporary | settings.writable]
    Fence.install(Map.merge(settings, %{temporary: temporary, writable: writable}))
    :persistent_term.put(__MODULE__, Map.drop(variables, Map.keys(System.get_env())))
  end

  @doc "Also restores the proxies, which a download may need."
  @spec lower() :: :ok
  def lower do
    Fence.lower()
    System.put_env(Map.drop(:persistent_term.get(__MODULE__), Map.keys(System.get_env())))
    Netsplit.Control.emit(:fence_lowered, nil)
  end
end
