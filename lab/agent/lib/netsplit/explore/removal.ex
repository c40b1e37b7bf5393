defmodule Netsplit.Explore.Removal do
  @moduledoc """
  Decides from a call's trials whether it removes something. Mixed in with the other calls, a
  removal would mask data loss.
  """

  alias Netsplit.Explore.Trial

  @doc """
  Classifies a removal, or returns nil. `trials` are the first call for each of two keys, then the
  repeats. `:keyed` means that only the key's own data is removed. A name like `delete` (`named?`)
  counts only if repeating the call has no effect.
  """
  @spec classify([Trial.t()], keyed?: boolean, named?: boolean) ::
          :keyed | :shared | :restart | nil
  def classify([first | _] = trials, keyed?: keyed?, named?: named?) do
    {firsts, repeats} = Enum.split(trials, 2)
    each? = fn holds? -> length(firsts) == 2 and Enum.all?(firsts, holds?) end
    # Normally require both trials, since a timer may have caused the effect in one.
    shows? = fn holds? -> each?.(holds?) or (holds?.(first) and (named? or not keyed?)) end
    scope = fn holds? -> if keyed? and each?.(holds?), do: :keyed, else: :shared end

    cond do
      shows?.(&(&1.ended > 0 and &1.spawned > 0)) ->
        :restart

      shows?.(&(&1.ended > 0)) ->
        scope.(&(&1.ended > 0))

      first.outcome != :ok or not (named? or first.shrank?) ->
        nil

      both_changed_state?(Enum.reject(repeats, & &1.shrank?)) ->
        nil

      shows?.(& &1.shrank?) ->
        scope.(& &1.shrank?)

      not named? or first.spawned > 0 ->
        nil

      both_changed_state?(if keyed?, do: firsts, else: [first, first]) ->
        scope.(&(&1.changed != []))

      # Assume an unobservable removal, such as in a database: a read would return data.
      first.value in [:ok, true] ->
        scope.(&(&1.outcome == :ok))

      true ->
        nil
    end
  end

  # Whether both trials changed something that does not change by itself.
  defp both_changed_state?([one, other]) do
    both = Enum.filter(one.changed, &(&1 in other.changed))
    both != [] and both -- Trial.idle_changes(80) != []
  end

  defp both_changed_state?(_fewer), do: false
end
