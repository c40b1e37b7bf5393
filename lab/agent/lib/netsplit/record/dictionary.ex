defmodule Netsplit.Record.Dictionary do
  @moduledoc "The entries of a caller's process dictionary that a replayed call needs, such as its tenant."

  alias Netsplit.Record.Arguments

  # Prefixes of keys that belong to the runtime, ExUnit and libraries.
  @library_key_prefixes ~w($ netsplit rand_seed random_seed logger_ elixir_ ex_unit plug_ phoenix_ oban_ ash_)
  @library_namespaces ~w(Netsplit ExUnit Logger Kernel Code Mix Task DBConnection Ecto Plug Phoenix Mox Req Oban Ash)
  @max_bytes 20_000

  @doc """
  Returns the application's own entries. The recorder's must be excluded: they contain earlier
  calls, so each call would be twice the size of the last.
  """
  @spec app_entries() :: [{term, term}]
  def app_entries, do: Enum.reject(Process.get(), &library_key?(elem(&1, 0)))

  @doc "Keeps the entries that are small enough and valid on another node."
  @spec keep_portable([{term, term}]) :: [{term, term}]
  def keep_portable(entries) do
    for {key, value} <- Enum.sort_by(entries, &elem(&1, 0)),
        entry = {key, repo_pid_to_name(key, value)},
        :erlang.external_size(entry) <= @max_bytes and Arguments.portable?(entry),
        not Enum.any?(
          Arguments.closures(entry),
          &Netsplit.Patch.wrapped?(Function.info(&1)[:module])
        ),
        do: entry
  end

  defp library_key?(key) when tuple_size(key) > 0, do: library_key?(elem(key, 0))

  defp library_key?(key) when is_atom(key) do
    case String.split(Atom.to_string(key), ".") do
      ["Elixir", root | _] -> root in @library_namespaces
      [name | _] -> String.starts_with?(name, @library_key_prefixes)
    end
  end

  defp library_key?(_key), do: false

  defp repo_pid_to_name({_repo, :dynamic_repo}, pid) when is_pid(pid) and node(pid) == node() do
    case Process.info(pid, :registered_name) do
      {:registered_name, name} when is_atom(name) -> name
      _ -> pid
    end
  end

  defp repo_pid_to_name(_key, value), do: value

  @doc "Returns Elixir source that restores each printable entry."
  @spec source([{term, term}]) :: String.t()
  def source(entries), do: Enum.map_join(entries, &entry_source/1)

  defp entry_source({{repo, :dynamic_repo}, name}) when is_atom(repo) and is_atom(name),
    do: "#{inspect(repo)}.put_dynamic_repo(#{inspect(name)})\n"

  defp entry_source({key, value}) do
    text = Arguments.source([{key, value}])
    text && "Process.put(#{String.slice(text, 1..-2//1)})\n"
  end
end
