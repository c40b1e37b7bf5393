defmodule DeltaCrdt.AWLWWMap do
  @moduledoc "Lets the generated type compile. The stand-in merges by itself and never calls a type."

  @spec new() :: map
  def new, do: %{}

  @spec compress_dots(map) :: map
  def compress_dots(state), do: state

  @spec read(map, list) :: map
  def read(state, _keys \\ []), do: state

  @spec add(term, term, term, map) :: map
  def add(_key, _value, _id, state), do: state

  @spec remove(term, term, map) :: map
  def remove(_key, _id, state), do: state

  @spec join(map, map, list) :: map
  def join(state, _delta, _keys), do: state
end
