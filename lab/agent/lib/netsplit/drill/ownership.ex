defmodule Netsplit.Drill.Ownership do
  @moduledoc """
  Decides whether a process that runs a library's module belongs to the user, meaning that the
  user's code names or starts it. A library's internal processes do not.
  """

  alias Netsplit.Drill.{Evaluation, Places}

  # These supervisors start any child they are given, so ownership depends on their ancestors.
  @generic_supervisors [
    DynamicSupervisor,
    PartitionSupervisor,
    Task.Supervisor,
    Horde.DynamicSupervisor,
    Horde.DynamicSupervisorImpl,
    Horde.ProcessesSupervisor
  ]

  @doc """
  Whether the user named or started the process. `name` is formatted by `Netsplit.Drill.Text`, and
  `modules` maps each local pid to its module.
  """
  @spec user_owned?(pid, String.t(), %{pid => module}) :: boolean
  def user_owned?(pid, name, modules), do: named_by_user?(name) or started_by_user?(pid, modules)

  @doc "Whether a Horde supervisor is among the ancestors. Cached in the process dictionary."
  @spec under_horde?(pid, %{pid => module}) :: boolean
  def under_horde?(pid, modules) do
    with nil <- Process.get({:under_horde, pid}) do
      found? =
        Enum.any?(
          ancestors(pid) || [],
          &(inspect(&1) =~ ~r/\.ProcessesSupervisor"?$/ or
              modules[&1] == Horde.ProcessesSupervisor)
        )

      Process.put({:under_horde, pid}, found?)
      found?
    end
  end

  defp ancestors(pid) do
    with {:dictionary, dictionary} <- Process.info(pid, :dictionary),
         do: elem(List.keyfind(dictionary, :"$ancestors", 0, {nil, []}), 1)
  end

  defp named_by_user?(name) do
    unquoted = String.replace(name, ~r/:?"(?:[^"\\]|\\.)*"|#\w+<[^>]*>/, "")
    words = List.flatten(Regex.scan(~r/[A-Z][\w.]*|:\w+/, unquoted))
    kinds = Enum.map(words, &Places.classify_atom/1)
    :module in kinds or (kinds != [] and nil not in kinds)
  end

  defp started_by_user?(pid, modules) do
    ancestors = ancestors(pid)
    ancestors != nil and started_by?(ancestors, modules, in_user_application?(pid))
  end

  defp started_by?([], _modules, own_application?), do: own_application?

  defp started_by?([parent | above], modules, own_application?) do
    module = modules[if(is_atom(parent), do: Process.whereis(parent), else: parent)]

    cond do
      module == Evaluation or Places.user_module?(module) -> true
      defers_to_ancestors?(module, parent, above) -> started_by?(above, modules, own_application?)
      true -> false
    end
  end

  # Whether to look further up the tree for the owner. A supervisor without a callback module may
  # belong to a library, unless it is the root or the user named it.
  defp defers_to_ancestors?(Supervisor.Default, parent, above),
    do: length(above) <= 1 or Places.in_supervisor?(parent)

  defp defers_to_ancestors?(module, _parent, _above),
    do: module in [nil, :application_master | @generic_supervisors]

  # A process outside any application counts as the user's: drill expressions run there.
  defp in_user_application?(pid) do
    case :application.get_application(pid) do
      {:ok, application} -> application in Netsplit.Node.project().applications
      :undefined -> true
    end
  end
end
