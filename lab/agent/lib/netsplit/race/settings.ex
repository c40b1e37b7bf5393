defmodule Netsplit.Race.Settings do
  @moduledoc """
  Pauses at reads of the application environment, but only for the keys that the racing calls write.

  Most modules read some setting, so `:application` is wrapped once instead of recompiling them all.
  """

  alias Netsplit.Race.Pause

  @read %{store: :environment, effect: :read, label: "Application.get_env", target: nil}

  @spec install() :: :ok
  def install do
    reads = [get_env: 2, get_env: 3, get_all_env: 1]
    Netsplit.Patch.replace(:application, reads, {__MODULE__, :read})
  end

  @doc "The `{application, key}` pairs that a write with these arguments changes."
  @spec written([term]) :: [{atom, term}]
  def written([app, key | _]) when is_atom(app), do: [{app, key}]

  def written([config | _]) when is_list(config),
    do: for({app, pairs} <- config, {key, _} <- pairs, do: {app, key})

  def written(_arguments), do: []

  @doc "Identifies the reads that see such a write: of its keys, or of their whole application."
  @spec ids([term]) :: [non_neg_integer]
  def ids(arguments),
    do: for({app, key} <- written(arguments), read <- [[app], [app, key]], do: id(read))

  @spec read(atom, [term], function) :: term
  def read(_name, arguments, original) do
    watched = Pause.get_in_run(:settings, [])

    if watched != [] and id(arguments) in watched and !Process.get(__MODULE__) do
      # In some versions of OTP, `get_env/3` calls `get_env/2`.
      unpaused(fn ->
        pause(arguments)
        apply(original, arguments)
      end)
    else
      apply(original, arguments)
    end
  end

  @doc "Runs `fun`, whose reads are no steps."
  @spec unpaused((() -> result)) :: result when result: term
  def unpaused(fun) do
    Process.put(__MODULE__, true)
    fun.()
  after
    Process.delete(__MODULE__)
  end

  defp pause(arguments), do: Pause.pause(fn -> Map.put(@read, :arguments, id(arguments)) end)

  defp id(arguments), do: :erlang.phash2(Enum.take(arguments, 2))
end
