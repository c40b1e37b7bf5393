defmodule Shop.Member.Unused do
  use Ash.Resource.Validation

  def validate(changeset, _options, _context) do
    email = Ash.Changeset.get_attribute(changeset, :email)
    taken? = Enum.any?(Ash.read!(Shop.Member), &(&1.email == email))
    if taken?, do: {:error, field: :email, message: "is registered"}, else: :ok
  end
end
