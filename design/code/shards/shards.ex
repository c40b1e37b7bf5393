defmodule MyApp.Thing do
  @moduledoc """
  Several databases, sharded by customer: each has its own rows, and there are no cross-shard
  joins.

      MyApp.Thing.run(customer_id, fn -> MyApp.Repo.all(Order) end)

  To move a customer, copy the rows while the customer's access is suspended, then change the
  entry in the table `thing_customers` of the first database.
  """

  use Supervisor
  alias MyApp.Repo

  @shard ~s|SELECT shard FROM "thing_customers" WHERE customer = $1|

  @doc "Starts a pool for each database."
  @spec start_link(term) :: Supervisor.on_start()
  def start_link(_options), do: Supervisor.start_link(__MODULE__, nil, name: __MODULE__)

  @doc """
  Runs the function with `MyApp.Repo` on the customer's database. Raises if there is none.

  Start a transaction inside the function: one around this call is on another database. A task
  that the function starts uses the first database, unless it calls `run/2` too.
  """
  @spec run(String.t() | integer | atom, function) :: term
  def run(customer, work)
      when customer != nil and not is_list(customer) and is_function(work, 0) do
    # A lookup table, because with `rem(id, count)` a new database would move almost every
    # customer.
    case with_repo(Repo, fn -> Repo.query!(@shard, [to_string(customer)]).rows end) do
      [[shard]] -> with_repo(repo(shard), work)
      [] -> raise ArgumentError, "customer #{inspect(customer)} is not in thing_customers"
    end
  end

  defp with_repo(repo, work) do
    before = Repo.put_dynamic_repo(repo)

    try do
      work.()
    after
      Repo.put_dynamic_repo(before)
    end
  end

  @impl true
  def init(nil) do
    children = for {shard, url} <- databases(), url != :first, do: child(shard, url)
    Supervisor.init(children, strategy: :one_for_one)
  end

  defp child(shard, url) do
    if url in [nil, ""], do: raise(ArgumentError, "the shard #{shard} has no database URL")
    options = [name: name(shard), url: url, pool_size: 5]
    Supervisor.child_spec({Repo, options}, id: shard)
  end

  defp databases, do: Application.fetch_env!(:my_app, :thing_databases)
  defp repo(shard), do: if({shard, :first} in databases(), do: Repo, else: name(shard))
  defp name(shard), do: :"thing_#{shard}"
end
