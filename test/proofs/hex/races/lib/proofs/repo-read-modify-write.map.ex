# Fails with: profiles.settings
defmodule Proofs.Profile do
  use Ecto.Schema

  schema "profiles" do
    field :settings, :map
  end
end

defmodule Proofs.Profiles do
  alias Proofs.{Profile, Repo}

  def put_setting(%Profile{} = profile, key, value) do
    with {:ok, _} <- update_profile(profile, %{settings: Map.put(profile.settings, key, value)}) do
      :ok
    end
  end

  def update_profile(%Profile{} = profile, attrs) do
    profile
    |> Ecto.Changeset.cast(attrs, [:settings])
    |> Repo.update()
  end
end
