defmodule MyApp.Repo.Replica do
  @moduledoc """
  Reads from the Postgres replica of this region, which may be some seconds behind. Writes go to
  `MyApp.Repo`, and so do reads that must see what was just written.
  """

  use Ecto.Repo,
    otp_app: :my_app,
    adapter: Ecto.Adapters.Postgres,
    read_only: true,
    default_dynamic_repo: Application.compile_env(:my_app, :replica, __MODULE__)

  # If the primary's TLS options name its host, configure this repo with its own.
  @shared [:ssl, :ssl_opts, :socket_options, :parameters, :after_connect, :prepare, :types]

  # If the primary scopes its queries, as to a tenant, the replica must not return other rows.
  defdelegate prepare_query(operation, query, options), to: MyApp.Repo
  defdelegate default_options(operation), to: MyApp.Repo

  def init(_context, config) do
    primary = Application.get_env(:my_app, MyApp.Repo, [])
    replica = primary |> Keyword.take(@shared) |> Keyword.merge(config)
    {:ok, if(config[:url], do: replica, else: Keyword.merge(config, primary))}
  end
end
