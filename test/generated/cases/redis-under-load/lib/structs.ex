defmodule Shop.Secret do
  defstruct [:value]

  defimpl(Inspect, do: def(inspect(_secret, _options), do: "[REDACTED]"))
  defimpl(String.Chars, do: def(to_string(_secret), do: "[REDACTED]"))
end

defmodule Shop.Page do
  defstruct [:number]
end
