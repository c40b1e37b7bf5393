// npm run bench -- consistency: a drill with `--put` and `--get` beside one with `--write`, and how the checker's time grows.
import assert from 'node:assert/strict';
import { storeCallsOf } from '../../lab/oracles/drill/consistency/calls';
import { violationsIn } from '../../lab/oracles/drill/consistency/linearizable';
import { labEnv, mixExs, writeProject } from '../support/lab';
import { StoreScript } from '../support/store-history';
import { timedNetsplit } from './timed';

const limits = { ratio: 1.3, megabytes: 300, growth: 15 };

/** The least time of ten runs, in milliseconds, on overlapping calls of which some reads are stale. */
function checkingTime(count: number): number {
  const script = new StoreScript();
  for (let value = 1; value <= count / 2; value++) {
    const put = script.begin('a', value, value % 4);
    script.reply(script.begin('b', undefined, value % 4), value % 100 === 0 ? value - 8 : value);
    script.reply(put);
  }
  const calls = storeCallsOf({ repetition: 1, events: script.events });
  const times = Array.from({ length: 10 }, () => {
    // Both sizes check as many calls in all, so that both pay for collecting their garbage.
    const [before, rounds] = [performance.now(), 200_000 / count];
    for (let round = 0; round < rounds; round++) assert.equal(violationsIn(calls).length, count / 200);
    return (performance.now() - before) / rounds;
  });
  return Math.min(...times);
}

const store = `defmodule Store do
  use GenServer
  def start(_type, _args), do: GenServer.start_link(Store, %{}, name: Store)
  def put(key, value), do: GenServer.abcast(Store, %{key => value})
  def all, do: GenServer.call(Store, :all)
  def init(data), do: {elem(:timer.send_interval(300, :sync), 0), data}
  def handle_call(:all, _from, data), do: {:reply, data, data}
  def handle_cast(more, data), do: {:noreply, Map.merge(data, more, fn _key, a, b -> max(a, b) end)}
  def handle_info(:sync, data), do: {:noreply, tap(data, &GenServer.abcast(Store, &1))}
end
`;

const [small, large] = [checkingTime(10_000), checkingTime(100_000)];
console.log(`Checking 10,000 calls: ${small.toFixed(1)} ms. 100,000: ${large.toFixed(1)} ms. Ratio: ${(large / small).toFixed(1)}×`);

const cwd = writeProject({ 'mix.exs': mixExs('store', { application: 'mod: {Store, []}' }), 'lib/store.ex': store });
await timedNetsplit(['drill', '--time-budget', '1ms'], cwd, labEnv);

async function measure(...flags: string[]) {
  const run = await timedNetsplit(['drill', ...flags], cwd, labEnv);
  assert.equal(run.status, 0, run.stdout + run.stderr);
  console.log(
    `${flags[0]}: ${Math.round(run.seconds)} s, ${Math.round(run.cpuSeconds)} s of CPU, ${Math.round(run.megabytes)} MB in the CLI`,
  );
  return run;
}

const written = await measure('--write', 'Store.put(i, i)', '--observe', 'Store.all()');
const measured = await measure('--put', 'Store.put(key, i)', '--get', 'Store.all()[key]');
console.log(`Ratio: ${(measured.seconds / written.seconds).toFixed(2)}×`);
assert.ok(measured.seconds / written.seconds <= limits.ratio, `The drill's ratio is over ${limits.ratio}.`);
assert.ok(measured.megabytes < limits.megabytes, `The CLI took over ${limits.megabytes} MB.`);
assert.ok(large / small <= limits.growth, `The checker's ratio is over ${limits.growth}.`);
