/** Tests that `netsplit drill --from` reports incompatibilities between two versions, but not failures that one version has alone. */
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { shop } from '../support/drill-projects';
import { directorySnapshot, type Files, writeProject } from '../support/lab';
import { commitAndTag } from '../support/lab-versions';
import { netsplit } from '../support/race';

const server = (name: string, body: string) => `defmodule ${name} do
  use GenServer
  def start_link(_), do: GenServer.start_link(__MODULE__, [], name: __MODULE__)
  def init(all), do: {:ok, all}
  def all, do: GenServer.call(__MODULE__, :all)
  def handle_call(:all, _, all), do: {:reply, all, all}
${body}
end
`;

const old: Files = {
  ...shop([], ''),
  'lib/shop.ex': `defmodule Shop do
    def start(_, _), do: Supervisor.start_link([Stock, Flags, Parcels], strategy: :one_for_one, max_restarts: 1_000)
  end`,
  'lib/stock.ex': server(
    'Stock',
    `def sell(sku), do: GenServer.abcast(Stock, {:sold, sku})\ndef handle_cast(:close, _), do: {:noreply, []}\ndef handle_cast({:sold, sku}, all), do: {:noreply, [sku | all]}`,
  ),
  'lib/flags.ex': server(
    'Flags',
    `def enable(flag), do: GenServer.abcast(Flags, {:on, flag})\ndef handle_cast({:on, flag}, all), do: {:noreply, [flag | all]}\ndef handle_cast(_, all), do: {:noreply, all}`,
  ),
  'lib/parcel.ex': 'defmodule Parcel do\n  defstruct id: nil, grams: 1\nend\n',
  'lib/parcels.ex': server(
    'Parcels',
    `def ship(id), do: GenServer.abcast(Parcels, %Parcel{id: id})\ndef handle_cast(parcel, all), do: {:noreply, [parcel.grams | all]}`,
  ),
  'lib/visits.ex': 'defmodule Visits do\n  def touch, do: :rpc.multicall(Visits, :here, []) && :ok\n  def here, do: 1\nend\n',
  'lib/report.ex': 'defmodule Report do\n  def sizes, do: for(node <- Node.list(), do: :erpc.call(node, fn -> 1 end))\nend\n',
};

const edited = (file: string, from: string, to: string) => ({ [file]: (old[file] ?? '').replaceAll(from, to) });

async function deploy(root: string, ...flags: string[]) {
  const { status, stdout, stderr } = await netsplit(root, ['drill', ...flags, '--format', 'json']);
  assert.notEqual(stdout, '', stderr);
  return { status, result: JSON.parse(stdout).drills[0] };
}

describe('netsplit drill --from', { concurrency: 2 }, () => {
  test('reports each kind of version incompatibility with its locations, and changes no file', async () => {
    const root = writeProject(
      {
        'lib/stock.ex': `# Counts what was sold.\n\n${old['lib/stock.ex']?.replaceAll('{:sold, sku}', '{:sold, sku, 1}')}`,
        ...edited('lib/flags.ex', ':on,', ':enabled,'),
        ...edited('lib/parcel.ex', 'grams', 'timeout'),
        ...edited('lib/parcels.ex', 'grams', 'timeout'),
        ...edited('lib/visits.ex', 'here', 'local'),
        ...edited('lib/report.ex', '-> 1', '-> 2'),
      },
      commitAndTag('v1', old),
    );
    const before = directorySnapshot(root);
    const history = `${writeProject({})}/h.json`;
    const { status, result } = await deploy(root, '--from', 'v1', '--explore', '--nodes', '2', '--settle', '3s', '--history', history);
    const failures: { rule: string; path: string; line: number; message: string; details: string[] }[] = result.failures;
    assert.deepEqual(failures.map(({ path, line, message }) => `${path}:${line} ${message.replace(/.* fails /, '')}`).sort(), [
      'lib/flags.ex:8 Only with two versions: Flags.enable has no effect on the nodes of the other version, and nothing raises.',
      'lib/parcels.ex:8 on a struct or map that differs between the versions.',
      'lib/report.ex:2 on a closure, which runs only in the version that made it.',
      'lib/stock.ex:11 on a message that only one version knows.',
      'lib/visits.ex:2 on a function that only one version has.',
    ]);
    assert.deepEqual([status, [...new Set(failures.map(({ rule }) => rule))]], [1, ['drill-versions-clash']]);
    assert.match(
      failures.find(({ path }) => path === 'lib/stock.ex')?.details.join('\n') ?? '',
      /given \{:sold, "K\d+".*\nStock\.sell of the new version sends \{:sold, _, _\}: lib\/stock\.ex:9\nthe old version lacks this clause of Stock\.handle_cast for \{:sold, _, _\}: lib\/stock\.ex:11\nRelease in two steps: first receivers/s,
    );
    assert.match(
      failures.find(({ path }) => path === 'lib/parcels.ex')?.details.join('\n') ?? '',
      /\nold version \(v1, \w{7}\): lib\/parcels\.ex:8\nnew version: lib\/parcels\.ex:8\n/,
    );
    assert.deepEqual(directorySnapshot(root), before);
    assert.deepEqual((await deploy(root, '--render', history)).result, result);
  });

  test('a compatible release passes from a drill file, although each version alone loses state', async () => {
    const { 'lib/auctions.ex': auctions = '' } = shop(['auctions'], '');
    const first = {
      ...old,
      'lib/auctions.ex': auctions,
      ...edited('lib/shop.ex', '[Stock', '[{DynamicSupervisor, name: Lots.Supervisor}, Stock'),
    };
    const root = writeProject(
      {
        ...edited('lib/stock.ex', '\nend', '\ndef handle_cast({:sold, sku, _}, all), do: {:noreply, [sku | all]}\nend'),
        ...edited('lib/parcel.ex', 'grams: 1', 'grams: 1, fragile: false\n  def fragile?(parcel), do: parcel.fragile'),
        'lib/visits.ex': `defmodule Visits do
          def touch, do: for(n <- Node.list(), do: with({:badrpc, {:EXIT, {:undef, _}}} <- :rpc.call(n, Visits, :local, []), do: 1))
          def here, do: 1
          def local, do: 1
        end`,
        'test/netsplit/deploy.drill.exs': `version 2
          drill "deploy" do
            from "v1"
            nodes 2
            settle "3s"
            setup sku = "lamp"
            change Stock.sell({sku, i})
            change Parcels.ship(key)
            change Tickets.draw(key)
            read Report.sizes()
            read Visits.touch()
            read Parcel.fragile?(%Parcel{id: sku}), only: :new
          end`,
      },
      commitAndTag('v1', first),
    );
    const { status, result } = await deploy(root);
    assert.deepEqual([result.failures, status, result.status], [[], 0, 'passed'], JSON.stringify(result.scenarios));
    assert.match(result.scenarios[0].notes.join(), /one version alone has it too.*:tickets/, JSON.stringify(result));
    assert.equal(result.watched.own.expressions.length, 6);
  });
});
