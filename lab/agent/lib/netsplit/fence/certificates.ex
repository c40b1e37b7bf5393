defmodule Netsplit.Fence.Certificates do
  @moduledoc """
  On macOS, OTP reads the system's certificates by running `/usr/bin/security` at their first use,
  and keeps them. The fence would block that program, so they are loaded before it is installed.
  """

  @compile {:no_warn_undefined, :public_key}

  @spec load() :: term
  def load, do: on_macos(&:public_key.cacerts_get/0)

  @doc "Drops them if the configuration, which a node reads later, names a file in their place."
  @spec prefer_configured() :: term
  def prefer_configured do
    if Application.get_env(:public_key, :cacerts_path), do: on_macos(&:public_key.cacerts_clear/0)
  end

  defp on_macos(action) do
    if :os.type() == {:unix, :darwin}, do: action.()
  rescue
    # The project may do without `:public_key`, and the system without certificates.
    _ -> nil
  end
end
