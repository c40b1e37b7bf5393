/** Writes projects of any size, in which each of many parts invites the analysis to visit all the others. */

/** Returns the files' texts. */
export type GrowingProject = (size: number) => readonly string[];

const times = (size: number, text: (i: number) => string): readonly string[] => Array.from({ length: size }, (_, i) => text(i));

const server = (name: string, ...body: readonly string[]): string => `defmodule App.${name} do
  use GenServer
  def start_link(_), do: GenServer.start_link(__MODULE__, [], name: __MODULE__)
  ${body.join('\n  ')}
end
`;

const settings = (size: number): readonly string[] => [
  'def init(_), do: {:ok, %{}}',
  ...times(size, (i) => `def set${i}(value), do: GenServer.abcast(__MODULE__, {:set${i}, value})`),
  ...times(size, (i) => `def get${i}, do: GenServer.call(__MODULE__, :get${i})`),
  ...times(size, (i) => `def handle_cast({:set${i}, value}, state), do: {:noreply, %{state | f${i}: value}}`),
  ...times(size, (i) => `def handle_call(:get${i}, _from, state), do: {:reply, state.f${i}, state}`),
];

/** One server has many setters that go to every node, and as many getters. */
export const setters: GrowingProject = (size) => [server('Settings', ...settings(size))];

/** The server of `setters` also has many timers, and each is compared with each setter. */
export const settersWithTimers: GrowingProject = (size) => [
  server(
    'Settings',
    ...settings(size),
    ...times(size, (i) => `def watch${i}, do: :timer.send_interval(1000, :tick${i})`),
    ...times(size, (i) => `def handle_info(:tick${i}, state), do: {:noreply, tap(state, &IO.inspect/1)}`),
  ),
];

const context = (i: number): string => `defmodule App.Context${i} do
  def update(change) do
    row = App.Repo.update!(change)
    Phoenix.PubSub.broadcast(App.PubSub, "t${i}", {:updated, row})
  end
end
`;

const listener = (i: number): string =>
  server(
    `Cache${i}`,
    `def init(_) do
      Phoenix.PubSub.subscribe(App.PubSub, "t${i}")
      :ets.new(:t${i}, [:named_table])
      :ets.insert(:t${i}, {:all, App.Repo.all(App.Row${i})})
      {:ok, nil}
    end`,
    `def get(id), do: :ets.lookup(:t${i}, id)`,
    `def handle_info({:updated, row}, state) do
      :ets.insert(:t${i}, {row.id, row})
      {:noreply, state}
    end`,
  );

/** Many contexts broadcast the same tag, each to its own listener. */
export const listeners: GrowingProject = (size) => [...times(size, context), ...times(size, listener)];

const table = (i: number): string =>
  server(
    `Table${i}`,
    `def init(_), do: {:ok, :ets.new(:t${i}, [:named_table])}`,
    `def size, do: :ets.info(:t${i}, :size)`,
    'def put(key, value), do: GenServer.abcast(__MODULE__, {:put, key, value})',
    `def handle_cast({:put, key, value}, state) do
      :ets.insert(:t${i}, {key, value})
      {:noreply, state}
    end`,
  );

const poller = (i: number): string =>
  server(`Poller${i}`, 'def init(_), do: :timer.send_interval(1000, :tick)', 'def handle_info(:tick, _), do: {:noreply, App.Stats.all()}');

/** Many timers each read all of many replicated tables, through one module. */
export const timers: GrowingProject = (size) => [
  `defmodule App.Stats do\n  def all, do: [${times(size, (i) => `App.Table${i}.size()`).join(', ')}]\nend\n`,
  ...times(size, table),
  ...times(size, poller),
];
