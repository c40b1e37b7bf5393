defmodule Netsplit.RaceStepsTest do
  use ExUnit.Case
  alias Netsplit.Race.{Operations, Pause}

  defmodule Endpoint do
    def __sockets__, do: []
  end

  test "an endpoint's reads of its configuration are no steps" do
    assert Operations.endpoint_setting?(:persistent_term, :get, [{Phoenix.Endpoint, Endpoint}, 1])
    assert Operations.endpoint_setting?(:ets, :lookup, [Endpoint, :url])
    refute Operations.endpoint_setting?(:persistent_term, :get, [{Endpoint, :own}])
    refute Operations.endpoint_setting?(:ets, :insert, [Endpoint, {:url, 1}])
    refute Operations.endpoint_setting?(:ets, :lookup, [__MODULE__, :url])
  end

  test "a line of a library's file is no place in the user's file of the same name" do
    Pause.init()
    Pause.put({:source, Endpoint}, {"/shop/lib/shop_web/endpoint.ex", true})

    lines =
      &for(place <- Pause.places([{Endpoint, :url, 0, [file: &1, line: 9]}]), do: place.line)

    assert lines.(~c"lib/shop_web/endpoint.ex") == [9]
    assert lines.(~c"endpoint.ex") == [9]
    assert lines.(~c"deps/phoenix/lib/phoenix/endpoint.ex") == []
  end
end
