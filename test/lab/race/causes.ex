# Races that `--from-tests` must explain. A comment names the function whose finding stands at its line.
defmodule Shop.Job do
  defstruct [:id, :name, :state, __meta__: %{state: :loaded, prefix: nil}]
  def __schema__(:source), do: "jobs"
  def __schema__(:primary_key), do: [:id]
  def __schema__(:query_fields), do: [:id, :name, :state]

  def ensure_open(%__MODULE__{state: "open"}), do: :ok
  def ensure_open(_job), do: {:error, :closed}
end

defmodule Shop.Repo do
  use Ecto.Repo, otp_app: :shop, adapter: Ecto.Adapters.Postgres

  def get_by(Shop.Job, [id: id], _options \\ []) do
    [[name, state]] = query!("SELECT name, state FROM jobs WHERE id = $1", [id]).rows
    %Shop.Job{id: id, name: name, state: state}
  end

  def get_by!(schema, key), do: get_by(schema, key)
end

defmodule Shop do
  alias Shop.{Job, Repo}

  def start(_type, _arguments), do: Repo.start_link()

  defp sql(text, values \\ []), do: Repo.query!(text, values).rows
  defp one(text, values \\ []), do: List.first(List.flatten(sql(text, values)))
  defp close(job), do: {:ok, one("UPDATE jobs SET state = 'done' WHERE id = $1 RETURNING id", [job.id])}

  def finish(%Job{} = job, _note \\ nil) do
    _title = String.upcase(job.name)

    if job.state == "open" do # finish
      Repo.query!("UPDATE counts SET parts = parts - 1") # the write of finish
      close(job)
    else
      {:error, :closed}
    end
  end

  def bill(scope) do
    %{job: job} = scope

    with :ok <- Job.ensure_open(job) do # bill
      Repo.query!("INSERT INTO invoices (number) VALUES (0)") # the write of bill
      close(job)
    end
  end

  def cancel(%Job{state: "open"} = job), do: close(job)
  def cancel(_job), do: {:error, :closed}

  def assign(id, name) do
    case one("SELECT name FROM jobs WHERE id = $1", [id]) do # assign
      "nobody" -> {:ok, one("UPDATE jobs SET name = $2 WHERE id = $1 RETURNING id", [id, name])}
      _ -> {:error, :assigned}
    end
  end

  def adopt(job, name), do: if(job.name == "nobody", do: rename(job, name), else: {:error, :assigned}) # adopt
  def award(job, name), do: job.name == "nobody" and match?({:ok, _}, rename(job, name)) # award
  def rent(job, name), do: if(job.name == "nobody", do: rename(job, name), else: raise("rented")) # rent
  def collect(job), do: if(job.state == "open", do: close(job), else: {:error, :closed}) # collect
  defp rename(job, name), do: {:ok, one("UPDATE jobs SET name = $2 WHERE id = $1 RETURNING id", [job.id, name])}

  def log_in(id) do
    if token = one("SELECT token FROM logins_tokens WHERE id = $1", [id]) do # log_in
      sql("DELETE FROM logins_tokens WHERE id = $1", [id])
      {:ok, token}
    end
  end

  def add_step do
    position = one("SELECT count(*)::int FROM steps") # add_step
    sql("INSERT INTO steps (position) VALUES ($1)", [position])
  end

  def add_counted_step do
    position = one("SELECT count(*)::int FROM steps") # add_counted_step, the tie
    sql("INSERT INTO steps (position) VALUES ($1)", [position])
    parts = one("SELECT parts FROM counts") # add_counted_step
    sql("SELECT set_parts($1)", [parts + 1])
  end

  def invoice do
    number = one("/* UPDATE invoices SET x */ SELECT count(*)::int + 1 FROM public.invoices WHERE 'DELETE FROM x' <> ''") # invoice

    sql("""
    -- for update
    WITH added AS (
      INSERT
      INTO "invoices" (number) VALUES ($1) RETURNING id
    ) SELECT id FROM added
    """, [number])
  end

  def toggle_and_count do
    flag = one("SELECT flag FROM counts")
    sql("UPDATE counts\nSET flag = #{flag not in [true, "t"]}")
    parts = one("SELECT parts FROM counts") # toggle_and_count
    sql("UPDATE counts SET parts = $1", [parts + 1])
  end
end
