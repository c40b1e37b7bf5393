defmodule MyApp.Thing do
  @moduledoc """
  A per-key lock, stored as a DynamoDB item with its holder, an expiry and a fencing token.

      MyApp.Thing.run("account-1", fn fence -> Bank.settle("account-1", fence) end)

  Work that takes more than 20 seconds is stopped, ten seconds before another caller can acquire
  the key. A paused VM does not notice the expiry and continues when it resumes. So send the
  fencing token with each write: it increases with each holder, and the resource can reject a
  smaller one. An OS command can outlive the lock: see `Watchdog`.

  The table `thing` has the key `id`, a string. Never delete its items: that would reset the
  fencing token.

  Calls may nest. The work runs in another process, outside any transaction of the caller.
  """

  alias ExAws.Dynamo
  alias MyApp.Thing.Nesting
  alias MyApp.Thing.Watchdog

  @granted 30_000
  @longest 20_000

  @doc "`{:ok, result}`, `{:error, :held}`, `{:error, :timeout}` or `{:error, reason}` of the store."
  def run(key, work) when is_function(work, 1) do
    key = to_string(key)
    if fence = Nesting.token(key), do: {:ok, work.(fence)}, else: locked(key, work)
  end

  defp locked(key, work) do
    holder = Base.encode16(:crypto.strong_rand_bytes(8))
    asked = System.monotonic_time(:millisecond)

    with {:ok, fence} <- take(key, holder) do
      try do
        hold(key, fence, asked, work)
      after
        release(key, holder)
      end
    end
  end

  defp hold(key, fence, asked, work) do
    work = Nesting.holding(key, fence, fn -> work.(fence) end)
    lease = %{asked: asked, lasts: @longest}
    with {:error, :lost} <- Watchdog.run_isolated(lease, work), do: {:error, :timeout}
  end

  # This compares the wall clocks of two nodes: the ten seconds allow for clock skew.
  defp take(key, holder) do
    now = System.system_time(:millisecond)

    options = [
      # ExAws repeats a request whose reply was lost, so the holder may be this call.
      condition_expression: "attribute_not_exists(id) OR held_until < :now OR holder = :holder",
      update_expression: "SET holder = :holder, held_until = :until ADD fence :one",
      expression_attribute_values: [now: now, holder: holder, until: now + @granted, one: 1],
      return_values: :updated_new
    ]

    case ExAws.request(Dynamo.update_item("thing", %{id: key}, options)) do
      {:ok, %{"Attributes" => %{"fence" => %{"N" => fence}}}} -> {:ok, String.to_integer(fence)}
      {:error, {"ConditionalCheckFailedException", _message}} -> {:error, :held}
      {:error, reason} -> {:error, reason}
    end
  end

  defp release(key, holder) do
    options = [
      condition_expression: "holder = :holder",
      update_expression: "SET held_until = :over",
      expression_attribute_values: [holder: holder, over: 0]
    ]

    ExAws.request(Dynamo.update_item("thing", %{id: key}, options))
  end
end
