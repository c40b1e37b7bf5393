/** A project with three findings that share one cause, in lines 7 to 9 of `lib/zones.ex`. Each has its own suggestion. */
const zone = (name: string) => `defmodule ${name} do
  use GenServer

  def start_link(opts), do: GenServer.start_link(__MODULE__, nil, opts)
  def init(_), do: {:ok, GenServer.call(Ledger, :all)}
end
`;

export const zones = `defmodule Zones do
  use Supervisor

  def init(_) do
    children = [
      Clock,
      {North, name: :north},
      {South, name: :south},
      {West, name: :west},
      Ledger
    ]

    Supervisor.init(children, strategy: :one_for_one)
  end
end
`;

export const oneCause = {
  'mix.exs': 'defmodule Zones.MixProject do\n  use Mix.Project\n\n  def project, do: [app: :zones]\nend\n',
  'lib/zones.ex': zones,
  'lib/north.ex': zone('North'),
  'lib/south.ex': zone('South'),
  'lib/west.ex': zone('West'),
};
