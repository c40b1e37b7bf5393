/** A project with suggestions of many shapes (several hunks, tab stops, other files), to compare how editors and the CLI apply them. */

export interface EditShape {
  readonly file: string;
  /** The finding begins with this text. */
  readonly at: string;
  /** The start of the title of the finding's first suggestion. */
  readonly title: string;
  /** The texts of the tab stops to fill in, in order. */
  readonly stops?: readonly string[];
  /** Another file that the suggestion changes. The test opens it beforehand. */
  readonly alsoOpen?: string;
}

const server = `defmodule Shop.Mirror do
  use GenServer

  def init(_), do: {:ok, %{}}

  def handle_info(:sync, state) do
    case Node.list() do
      [] ->
        {:noreply, %{}}

      nodes ->
        peer = Enum.random(nodes)
        {:noreply, GenServer.call({__MODULE__, peer}, {"$HOME \${1:a} \\\\ #{peer}", state.id})}
    end
  end
end
`;

const raMachineSource = (name: string, command: string): string => `defmodule Shop.${name} do
  @behaviour :ra_machine

  def init(_config), do: []
  def apply(_meta, :${command}, all), do: {[:rand.uniform(6) | all], :ok}
  def apply(_meta, _other, all), do: {all, {:error, :unknown_command}}
end
`;

const sender = (name: string, command: string): string => `defmodule Shop.${name} do
  def ${command}(server), do: :ra.process_command(server, :${command})
end
`;

export const shapesProject: Readonly<Record<string, string>> = {
  '.netsplit.json': '{ "cluster": true }\n',
  'mix.exs': 'defmodule Shop.MixProject do\n  use Mix.Project\n\n  def project, do: [app: :shop, deps: [{:ra, "~> 2.14"}]]\nend\n',
  'config/runtime.exs': 'import Config\n\nconfig :shop, port: 4000',
  'lib/mirror.ex': server.replaceAll('\n', '\r\n'),
  'lib/peers.ex': `defmodule Shop.Peers do
  def status(name) do
    pid = :global.whereis_name(name)

    if is_pid(pid) do
      %{name: name, pid: pid, kind: :worker, tries: 10, registry: :global, up: Process.alive?(pid)}
    end
  end

  defp process_alive?, do: true
  def local?, do: process_alive?()
end
`,
  'lib/stock.ex': `defmodule Shop.Stock do
  def count(peer, sku) do
    case :rpc.call(peer, Shop.Shelf, :count, [sku]) do
      {:badrpc, reason} -> {:error, reason}
      count -> {:ok, count}
    end
  end
end
`,
  'lib/totals.ex': `defmodule Shop.Totals do
  def write(value) do
    writer = node()
    %{value: value, at: System.os_time(), node: writer}
  end

  def merge(a, b), do: if(a.at > b.at, do: a, else: b)
end`,
  'lib/events.ex': `defmodule Shop.Events do
  def members(group) do
    :pg2.get_members(group)
  end
end
`,
  'lib/dice.ex': raMachineSource('Dice', 'roll'),
  'lib/game.ex': sender('Game', 'roll'),
  'lib/lots.ex': raMachineSource('Lots', 'draw'),
  'lib/raffle.ex': `\uFEFF${sender('Raffle', 'draw')}`,
  'lib/journal.ex': 'defmodule Shop.Journal do\n  def start do\n    :ra_system.start_default()\n  end\nend\n',
  'rel/env.sh.eex': 'export RELEASE_DISTRIBUTION=name\n',
  Dockerfile: 'FROM elixir:1.17\nCOPY . .\nRUN mix release\nCMD ["/app/bin/shop", "start"]\n',
  'deploy/shop.yaml': `apiVersion: apps/v1
kind: Deployment
metadata:
  name: shop
spec:
  replicas: 3
  template:
    spec:
      containers:
        - name: shop
          image: shop:1.0.0
          env:
            - name: POD_IP
              valueFrom:
                fieldRef:
                  fieldPath: status.podIP
          command: ["/bin/sh", "-c", "/app/bin/migrate && /app/bin/shop start"]
`,
};

const passValueSuggestion = { at: ':rand.uniform', title: 'Pass the value in the command' };

export const shapes: Readonly<Record<string, EditShape>> = {
  'a first hunk that breaks a line, and a tab stop in a later one': {
    file: 'lib/peers.ex',
    at: 'Process.alive?',
    title: 'Run the call on',
  },
  'nested code with $, }, \\ and CRLF': {
    file: 'lib/mirror.ex',
    at: 'GenServer.call',
    title: 'Catch the exit and log it',
    stops: ['{:noreply, state}'],
  },
  'a tab stop among arguments': {
    file: 'lib/stock.ex',
    at: ':rpc.call',
    title: 'Add a timeout',
    stops: ['5_000'],
  },
  'a tab stop that is mirrored in another hunk': {
    file: 'lib/totals.ex',
    at: 'a.at > b.at',
    title: 'Use a hybrid',
    stops: ['previous_at'],
  },
  'no tab stop': { file: 'lib/events.ex', at: ':pg2', title: 'Use :pg' },
  'a second file that is open': { ...passValueSuggestion, file: 'lib/dice.ex', alsoOpen: 'lib/game.ex', stops: ['random'] },
  'a second file that is not open': { ...passValueSuggestion, file: 'lib/lots.ex' },
  'the end of another file, which has no final newline': { file: 'lib/journal.ex', at: ':ra_system', title: 'Set data_dir' },
  YAML: { file: 'deploy/shop.yaml', at: '/app/bin/migrate', title: 'Start the node with exec' },
};
