/** Tests when a stored wall-clock time may be switched to the monotonic clock, and the severity of findings on it. */

import assert from 'node:assert/strict';
import test from 'node:test';
import { createExtractor } from '../../../../../core/elixir/extract';
import { isReady } from '../../../../../core/lint/conflicts';
import { lint } from '../../../../../core/lint/linter';
import { rules } from '../../../../../core/rules';
import { parsedProject } from '../../../../support/project';
import { resultsOfSuggestions } from '../../../../support/suggestions';

const extract = await createExtractor();
const clockRules = rules.filter(({ id, strict }) => id.startsWith('clock-') && !strict);

function check(name: string, code: string, caller = '') {
  const text = `defmodule ${name} do\n${code}\nend`;
  const file = extract('lib/example.ex', text);
  const project = parsedProject({ facts: [file, extract('lib/api.ex', `defmodule Api do\ndef run(x), do: ${caller || 'x'}\nend`)] });
  const context = { rpcWrappers: [], project };
  const { findings, failures } = lint(file, { rules: clockRules, context, levelOf: ({ severity }) => severity });
  assert.deepEqual(failures, []);
  const results = findings.flatMap((finding) =>
    resultsOfSuggestions({ ...finding, suggestions: () => finding.suggestions?.().filter(isReady) ?? [] }, {}, text).map(
      ({ files }) => files['lib/example.ex'] ?? '',
    ),
  );
  return { severities: findings.map(({ severity }) => severity), results };
}

const now = 'System.os_time(:second)';

const detector = (extra: string) => `
  use GenServer
  def init(_), do: {:ok, %{}}
  def beat(peer), do: GenServer.cast(__MODULE__, {:heartbeat, peer})
  def handle_cast({:heartbeat, peer}, seen), do: {:noreply, Map.put(seen, peer, %{at: ${now}})}
  def handle_info(:sweep, seen), do: {:noreply, Map.reject(seen, fn {_, entry} -> ${now} - entry.at > 5 end)}
  ${extra}`;
const detectorThatCalls = (call: string) => detector(`def handle_info({:report, x}, seen) do\n${call}\n{:noreply, seen}\nend`);
const getter = detector('def handle_call(:all, _, seen), do: {:reply, seen, seen}\ndef all, do: GenServer.call(__MODULE__, :all)');

const pause = `
  def pause(seconds), do: :persistent_term.put(:pause, %{ends: ${now} + seconds})
  def paused? do
    pause = :persistent_term.get(:pause)
    ${now} < pause.ends
  end
  def status, do: %{until: :persistent_term.get(:pause).ends}`;

const connection = (expiry: string, refresh = '') => `
  use GenServer
  def init(_), do: {:ok, %{at: ${now}}}
  ${refresh}
  def handle_info(:tick, state) do
    if ${now} - state.at > 300, do: ${expiry}, else: {:noreply, state}
  end`;
const pong = `def handle_info(:pong, state), do: {:noreply, %{state | at: ${now}}}`;

const cache = (field: string) => `
  def put(key), do: :ets.insert(:table, {key, %{${field}: ${now}}})
  def fresh?(key), do: ${now} - :ets.lookup_element(:table, key, 2).${field} < 60`;

const history = (body: string) => `
  def add(sample), do: :ets.insert(:samples, {${now}, sample})
  def since(seconds), do: :ets.select(:samples, [{{:"$1", :"$2"}, [{:>, :"$1", ${now} - seconds}], [${body}]}])`;

const cases: readonly (readonly [title: string, severities: readonly string[], module: string, code: string, caller?: string])[] = [
  ['passed to another module', ['info'], 'Peers', detectorThatCalls('Crypto.sign(x, seen)')],
  ['passed to apply', ['info'], 'Peers', detectorThatCalls('apply(x, :keep, [seen])')],
  ['passed to a function value', ['info'], 'Peers', detectorThatCalls('x.(seen)')],
  ['passed to a dynamic module', ['info'], 'Peers', detectorThatCalls('x.keep(seen)')],
  ['sent to another process', ['info'], 'Peers', detectorThatCalls('send(x, {:seen, seen})')],
  ['only logged', ['warning'], 'Peers', detectorThatCalls('Logger.debug(inspect(seen))')],
  ['only the keys are passed on', ['warning'], 'Peers', detectorThatCalls('Ring.keep(Map.keys(seen))')],
  ['in a reply that another module asks for', ['info'], 'Peers', getter, 'Peers.all()'],
  ['in a reply that another module asks for directly', ['info'], 'Peers', getter, 'GenServer.call(Peers, :all)'],
  ['in a reply that nothing asks for', ['warning'], 'Peers', getter, 'Peers.beat(x)'],
  ['returned to another module', [], 'Pause', pause, 'Pause.status()'],
  ['only set by another module', ['info'], 'Pause', pause, 'Pause.pause(x)'],
  ['refreshed, and the expiry stops the process', ['warning'], 'Peer', connection('{:stop, :timeout, state}', pong)],
  ['an age since the start', ['info'], 'Peer', connection('{:stop, :timeout, state}')],
  ['refreshed, and the expiry takes nothing down', ['info'], 'Peer', connection('{:noreply, Map.put(state, :quiet, true)}', pong)],
  ['a throttle', ['info'], 'Peer', connection(`{:noreply, %{state | at: ${now}}}`)],
  ['a cache', ['info'], 'Prices', cache('at')],
  ['a token bucket', ['info'], 'TokenBucket', cache('at')],
  ['a certificate', [], 'CertStore', cache('at')],
  ['a token', [], 'Auth', cache('token_at')],
  ['a replay window', [], 'Replay', cache('at')],
  ['a query that returns dated rows', [], 'Samples', history(':"$_"')],
  ['a window whose dates stay inside', ['info'], 'Samples', history(':"$2"')],
  ['both operands from one reading', [], 'Bench', `def run do\nnow = ${now}\ncreated = now - 100\nnow > created + 60\nend`],
  ['checked twice', ['info'], 'Prices', `${cache('at')}\ndef old?(key), do: ${now} - :ets.lookup_element(:table, key, 2).at > 600`],
  ['checked twice, once for liveness', ['warning'], 'Peers', `def age(entry), do: ${now} - entry.at\n${detector('')}`],
  ['a duration that is only logged', ['info'], 'Peer', connection('Logger.info("old")').replace(', else: {:noreply, state}', '')],
];

for (const [title, severities, name, code, caller] of cases) {
  test(`severity of findings on a stored wall-clock time: ${title}`, () =>
    assert.deepEqual(check(name, code, caller).severities, severities));
}

test('a timestamp that escapes its module gets no suggestion', () => {
  const escaping = cases.filter(([title]) => /^(?:passed to|sent to|in a reply that another)/.test(title));
  assert.equal(escaping.length, 7);
  for (const [title, , name, code, caller] of escaping) assert.deepEqual(check(name, code, caller).results, [], title);
});

const age = 'def age(job), do: DateTime.diff(DateTime.utc_now(), job.at)';

for (const [title, code, caller] of [
  ['in a public struct', `defstruct [:at]\ndef new, do: %Job{at: DateTime.utc_now()}\n${age}`],
  ['sent to another node by a caller', `def new, do: %{at: DateTime.utc_now()}\n${age}`, 'send({Peer, x}, Job.new())'],
  ['in a map that callers hold', `def new, do: %{at: DateTime.utc_now()}\n${age}`],
  ['also set by a call', `def new, do: %{at: DateTime.utc_now()}\ndef touch(job), do: Map.put(job, :at, DateTime.utc_now())\n${age}`],
] as const) {
  test(`a DateTime gets no monotonic-clock suggestion: ${title}`, () =>
    assert.deepEqual(check('Job', code, caller), { severities: ['info'], results: [] }));
}

test('no suggestion changes the clock of an ETS table that another module reads', () => {
  assert.equal(check('Prices', cache('at')).results.length, 1);
  assert.deepEqual(
    check('Prices', cache('at'), ':ets.lookup(:table, x)').results.filter((text) => !text.includes(`at: ${now}`)),
    [],
  );
});

test('a timestamp that a public function returns gets no suggestion', () => {
  assert.deepEqual(check('Pause', pause).results, []);
});

test('a field of the same name in a published record neither hides the finding nor is edited', () => {
  const event = `Events.publish(%{at: ${now}})`;
  const { severities, results } = check('Peers', detectorThatCalls(event));
  assert.deepEqual(severities, ['warning']);
  assert.deepEqual(results, []);
});

const leaseValidityCheck = `def valid?(lease), do: ${now} < lease.expiry`;

test('a lease that the caller only passes back counts as local: a warning, with a suggestion', () => {
  const { severities, results } = check(
    'Lease',
    `def grant(ttl), do: %{expiry: ${now} + ttl}\n${leaseValidityCheck}`,
    'Lease.valid?(Lease.grant(x))',
  );
  assert.deepEqual(severities, ['warning']);
  assert.doesNotMatch(results[0] ?? 'os_time', /os_time/);
});

for (const [title, code] of Object.entries({
  'written through apply': `def grant, do: kv(:put, [%{expiry: ${now} + 5}])\ndefp kv(name, args), do: apply(KV, name, args)`,
  'read through apply': 'def held?, do: valid?(apply(KV, :get, []))',
  'read through a function value': 'def held?(read), do: valid?(read.())',
  'signed, and checked twice': `def grant, do: Crypto.sign(%{expiry: ${now} + 5})\ndef over?(lease), do: ${now} >= lease.expiry`,
})) {
  test(`a lease counts as shared (info, no suggestion without a conflict) when ${title}`, () => {
    const { severities, results } = check('Lease', `${code}\n${leaseValidityCheck}`);
    assert.deepEqual(severities, ['info']);
    assert.deepEqual(results, []);
  });
}

const dateTimeCache = (extra: string) => `
  def put(key) do
    :ets.insert(:quotes, {key, %{ends: DateTime.add(DateTime.utc_now(), 60)}})
  end
  def fresh?(key), do: DateTime.compare(DateTime.utc_now(), row(key).ends) == :lt
  defp row(key) do
    [{_, row}] = :ets.lookup(:quotes, key)
    row
  end
  ${extra}`;
const timestampCache = (extra: string) => `
  def put(key), do: :ets.insert(:rows, {key, ${now} + 60})
  def fresh?(key) do
    [{_, ends}] = :ets.lookup(:rows, key)
    ${now} < ends
  end
  ${extra}`;
const sweep = (table: string, spec: string) => `def sweep, do: :ets.select_delete(${table}, ${spec})`;

test('a timestamp whose uses are all traced gets a suggestion that replaces the wall clock', () => {
  for (const code of [
    dateTimeCache(''),
    timestampCache(''),
    timestampCache(sweep(':rows', `[{{:_, :"$1"}, [{:<, :"$1", ${now}}], [true]}]`)),
  ])
    assert.doesNotMatch(check('Prices', code).results[0] ?? 'os_time', /os_time|utc_now/, code);
});

const otherUses: Readonly<Record<string, readonly [code: string, caller?: string]>> = {
  'map_get in a guard': [dateTimeCache(sweep(':quotes', '[{{:_, :"$1"}, [{:<, {:map_get, :ends, :"$1"}, DateTime.utc_now()}], [true]}]'))],
  'arithmetic in a guard': [timestampCache(sweep(':rows', `[{{:_, :"$1"}, [{:>, {:-, ${now}, :"$1"}, 0}], [true]}]`))],
  'element in a guard': [timestampCache(sweep(':rows', `[{:"$1", [{:<, {:element, 2, :"$1"}, ${now}}], [true]}]`))],
  'a constant in a guard': [timestampCache(sweep(':rows', `[{{:_, :"$1"}, [{:<, :"$1", {:const, ${now}}}], [true]}]`))],
  'a specification from elsewhere': [dateTimeCache(sweep(':quotes', 'Specs.expired()'))],
  update_element: [timestampCache(`def touch(key), do: :ets.update_element(:rows, key, {2, ${now} + 60})`)],
  'a part of the date': [dateTimeCache('def late?(key), do: row(key).ends.hour > 20')],
  'a struct pattern': [dateTimeCache('def set?(key) do\ncase row(key).ends do\n%DateTime{} -> true\n_ -> false\nend\nend')],
  'a sorter': [dateTimeCache('def oldest(keys), do: Enum.min_by(keys, &row(&1).ends, DateTime)')],
  'a message to another server': [dateTimeCache('def tell(key), do: send(Audit, {:ends, row(key).ends})')],
  'a lazy default': [
    dateTimeCache('def add(key, row), do: :ets.insert(:quotes, {key, Map.put_new_lazy(row, :ends, &DateTime.utc_now/0)})'),
  ],
  'a table that is handed out': [timestampCache('def table, do: :rows'), ':ets.lookup(Prices.table(), x)'],
  'a map that callers build': [`def poll(job), do: if(${now} - job.at > 60, do: %{job | at: ${now}})`],
};

for (const [title, [code, caller]] of Object.entries(otherUses)) {
  test(`an untraceable use of a timestamp prevents the suggestion: ${title}`, () =>
    assert.deepEqual(check('Prices', code, caller), { severities: ['info'], results: [] }));
}

test('a timestamp in a persistent term that another module reads gets no suggestion', () => {
  const code = pause.replace(/def status.*/, '');
  assert.equal(check('Pause', code, ':persistent_term.get(:other)').results.length, 1);
  assert.deepEqual(check('Pause', code, ':persistent_term.get(:pause)').results, []);
});

test('a time that is also packed into bits keeps its warning, and is not to be switched', () => {
  const code = (payload: string) =>
    detector('').replace(
      /def handle_cast.*/,
      `def handle_cast({:heartbeat, peer}, seen) do\nat = ${now}\nIO.inspect(${payload})\n{:noreply, Map.put(seen, peer, %{at: at})}\nend`,
    );
  const adviceOn = (text: string) =>
    lint(extract('lib/example.ex', `defmodule Peers do\n${text}\nend`), {
      rules: clockRules,
      context: { rpcWrappers: [] },
      levelOf: ({ severity }) => severity,
    }).findings.map(({ message }) => /Keep this date|Use `System/.exec(message)?.[0]);
  assert.deepEqual(check('Peers', code('<<at::64>>')), { severities: ['warning'], results: [] });
  assert.deepEqual([adviceOn(code('<<at::64>>')), adviceOn(code('peer'))], [['Keep this date'], ['Use `System']]);
  assert.equal(check('Peers', code('peer')).results.length, 1);
});
