defmodule LocalPackages do
  @moduledoc """
  Takes the place of Hex, so that Mix resolves an unchanged `mix.exs` without a network.

  `:ra` is RabbitMQ's build, from `ERL_LIBS`. The others are the stand-ins beside this file.
  """

  @behaviour Mix.SCM

  # Looked up before Mix prunes the code path.
  @ra to_string(:code.lib_dir(:ra))

  # It is built already: the command `true` does nothing, and Mix then links its `ebin`.
  def accepts_options(:ra, options),
    do: Keyword.merge(options, dest: @ra, compile: "true")

  def accepts_options(app, options) when app in [:delta_crdt, :libcluster],
    do: Keyword.put(options, :dest, Path.join(__DIR__, "#{app}"))

  def accepts_options(_app, _options), do: nil

  def fetchable?, do: false
  def format(options), do: options[:dest]
  def format_lock(_options), do: nil
  def checked_out?(options), do: File.dir?(options[:dest])
  def lock_status(_options), do: :ok
  def equal?(one, other), do: one[:dest] == other[:dest]
  def managers(_options), do: []
  def checkout(options), do: Mix.raise("#{options[:dest]} is missing")
  def update(options), do: options[:lock]
end

Mix.start()
Mix.SCM.prepend(LocalPackages)
