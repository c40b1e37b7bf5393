# Fails with: "clock-wall-conflict-winner" is false
defmodule Proofs.Profile do
  def put(profile, name), do: %{profile | name: name, updated_at: System.system_time()}

  def merge(ours, theirs) do
    if ours.updated_at > theirs.updated_at, do: ours, else: theirs
  end
end
