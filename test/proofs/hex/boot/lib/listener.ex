defmodule Proofs.Listener do
  @moduledoc "Keeps all that is broadcast to a topic."
  use GenServer

  def start(topic), do: elem(GenServer.start(__MODULE__, topic), 1)
  def messages(listener), do: GenServer.call(listener, :messages)

  @impl true
  def init(topic) do
    Phoenix.PubSub.subscribe(Proofs.PubSub, topic)
    {:ok, []}
  end

  @impl true
  def handle_call(:messages, _from, messages), do: {:reply, messages, messages}

  @impl true
  def handle_info(message, messages), do: {:noreply, messages ++ [message]}
end
