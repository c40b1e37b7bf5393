# The signatures of Khepri 0.17.
defmodule :khepri do
  def start(directory, :khepri, _timeout) when is_list(directory), do: {:ok, :khepri}
  def fence(:khepri, _timeout), do: :ok
  def is_empty(:khepri, %{timeout: _}), do: true
  def transaction(:khepri, fun, args, :rw, %{timeout: _}), do: {:ok, apply(fun, args)}
  def get_or([_ | _], _default, options) when is_map(options), do: {:error, :noproc}
end

defmodule :khepri_tx do
  def put([_ | _], _payload), do: :ok
  def get_or([_ | _], default), do: {:ok, default}
end

defmodule :khepri_payload do
  def data(value), do: {:p_data, value}
end

defmodule :khepri_cluster do
  def join(node, _timeout) when is_atom(node), do: :ok
end

defmodule :horus do
  def to_standalone_fun(function), do: function
end
