# Fails with: "global-lock-never-released" does not become true … :busy
defmodule Proofs.Tokens do
  def renew(user) do
    case :global.set_lock({{:token, user}, self()}, [node() | Node.list()], 0) do
      true -> {:ok, make_ref()}
      false -> {:error, :busy}
    end
  end
end
