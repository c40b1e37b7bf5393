defmodule Netsplit.PlumbingTest do
  use ExUnit.Case
  alias Netsplit.Record.{Facades, Factories}

  @read "defdelegate get(query, id, options \\\\ []), to: P.Base;"
  @facades [
    Guarded:
      @read <> "def update(row, o \\\\ []), do: (on!(); P.Base.update(row, o)); def on!, do: 1",
    Stacked: "defdelegate get(query, id), to: P.Guarded",
    Chosen: "def all(q), do: db().all(q); def insert(r), do: db().insert(r); defp db, do: P.Base",
    Applied: "def all(q), do: run(:all, [q]); defp run(f, xs), do: apply(P.Base, f, xs)",
    Helpful:
      @read <> "def fetch(q, id), do: get(q, id) || :error; def save(r), do: P.Base.update(r)"
  ]
  @factories [
    Machina: "def build(name), do: ExMachina.build(__MODULE__, name, [])",
    Samples:
      "def make(:row), do: %P.Row{n: 1}; def add(k, a), do: P.Base.insert!(struct!(make(k), a))",
    Numbered: "def row(a), do: P.Base.insert!(struct(%P.Row{n: System.unique_integer()}, a))",
    Through: "def row(a \\\\ %{}), do: {:ok, _} = P.Thin.update(Enum.into(a, %{n: 1}))"
  ]
  @others [
    Row: "defstruct [:n]; def __schema__(_), do: nil",
    Base: "def __adapter__, do: nil",
    Thin: "def get(id), do: P.Base.get(P.Row, id); def update(row), do: P.Base.update(row)",
    Writer: "defdelegate update(row), to: P.Base; defdelegate delete(row), to: P.Base",
    Checking: @read <> "def delete(row), do: row.n == 0 and P.Base.delete(row)",
    Repo: @read <> "def ensure(row), do: get(\"rows\", 1) || P.Base.insert(row)",
    Cache: "def get(key), do: Cachex.get(key)",
    Factory: "def create(a \\\\ %{}), do: P.Base.insert(struct(%P.Row{n: 1}, a))",
    Plain: "def add(n), do: P.Base.insert!(%P.Row{n: n})",
    Limited: "def add(a \\\\ []), do: P.Thin.get(1) || P.Base.insert!(struct(P.Row, a))",
    View: "def render(a \\\\ []), do: P.Base.preload(struct(P.Row, a), :tags)",
    Audit: "def log(:login, a), do: P.Base.insert!(struct(%P.Row{n: 1}, a))",
    Login: "def run, do: P.Audit.log(:login, [])"
  ]

  test "facades and factories are told from contexts by their code" do
    directory = Path.join(System.tmp_dir!(), "netsplit-plumbing-#{System.pid()}")
    File.mkdir_p!(directory)
    on_exit(fn -> File.rm_rf!(directory) end)
    Code.prepend_path(directory)

    modules =
      for {name, body} <- @others ++ @facades ++ @factories do
        options = "@compile [:debug_info, no_warn_undefined: [P.Base, ExMachina, Cachex]]"
        [{module, beam}] = Code.compile_string("defmodule P.#{name} do #{options}; #{body} end")
        File.write!(Path.join(directory, "#{module}.beam"), beam)
        {:ok, {_, chunks}} = :beam_lib.chunks(beam, [:imports, :exports])
        Map.new([module: module] ++ chunks)
      end

    names = &for({name, _} <- &1, do: Module.concat(P, name))
    facades = Facades.find(for info <- modules, do: {info.module, info.exports})
    assert facades == Map.new(names.(@facades), &{&1, P.Base})
    assert Enum.sort(Factories.find(modules, Map.keys(facades))) == Enum.sort(names.(@factories))
  end
end
