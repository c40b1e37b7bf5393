/** Tests that lost-update rules judge getters and setters by their bodies, and report each race once. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { emptySources } from '../../../../../core/analysis/sources/project-sources';
import { createExtractor } from '../../../../../core/elixir/extract';
import { isReady } from '../../../../../core/lint/conflicts';
import { type LintFinding, lint } from '../../../../../core/lint/linter';
import { buildProject } from '../../../../../core/project/build';
import { rules as allRules } from '../../../../../core/rules';
import { createFingerprinter, matchBaseline } from '../../../../../core/workspace/baseline';

const extract = await createExtractor();
const [kv, ets] = ['kv-get-then-put', 'ets-read-modify-write'];
const path = 'lib/a.ex';

/** Lints the module `A`, beside a module `B` in another file. */
function check(a: string, b = '', ids = [kv, ets, 'unused-suppression']) {
  const text = `defmodule A do\n${a}\nend\n`;
  const sources = emptySources(extract).with(new Map(Object.entries({ [path]: text, 'lib/b.ex': `defmodule B do\n${b}\nend\n` })));
  const context = { rpcWrappers: [], project: buildProject({ root: '', texts: new Map(), sources }) };
  const rules = allRules.filter(({ id }) => ids.includes(id));
  const result = lint(sources.of(path, text).facts(), { rules, context, levelOf: ({ severity }) => severity });
  assert.deepEqual(result.failures, []);
  return { ...result, text, why: result.settled.map(({ by }) => by.message).join() };
}

const stores = [
  [':ets.lookup_element(:t, {:n, :a}, 2)', ':ets.insert(:t, {{:n, :KEY}, n})'],
  [':persistent_term.get({B, :a})', ':persistent_term.put({B, :KEY}, n)'],
  ['Cachex.get!(:c, "a")', 'Cachex.put(:c, "KEY", n)'],
  ['Redix.command!(:r, ["GET", "a"])', 'Redix.command!(:r, ~w(SET KEY #{n}))'],
  ['Agent.get(B, &Map.get(&1, :a))', 'Agent.update(B, &Map.put(&1, :KEY, n))'],
] as const;

for (const [read, write] of stores)
  test(`a lost update is reported only if the setter writes the key read by ${read}`, () => {
    // A second clause keeps the setter from being inlined.
    for (const clause of ['', 'def put_total(nil), do: :ok\n']) {
      const accessors = `def get_total, do: ${read}\n${clause}def put_total(n), do: ${write}`;
      const withKey = (key: string) => check('def add, do: B.put_total(B.get_total() + 1)', accessors.replace('KEY', key));
      assert.deepEqual([withKey('a').findings.length, withKey('b').findings.length], [1, 0]);
      if (clause) assert.match(withKey('b').why, /different keys/);
    }
  });

test('a struct passed by value is not treated as a shared store', () => {
  const move = 'def move(pen), do: B.set_x(pen, B.get_x(pen) + 1)';
  const server = 'def get_x(p) when is_pid(p), do: GenServer.call(p, :x)\ndef set_x(p, x) when is_pid(p), do: GenServer.call(p, {:x, x})';
  assert.equal(check(move, server).findings.length, 1);
  for (const update of ['%{p | x: x}', '{:ok, Map.put(p, :x, x)}', 'put_in(p.x, x)'])
    assert.match(check(move, `${server}\ndef get_x(%{x: x}), do: x\ndef set_x(p, x), do: ${update}`).why, /passes along/, update);
  const session = 'def get_x(conn), do: get_session(conn, :x)\ndef set_x(conn, x), do: put_session(conn, :x, x)';
  assert.equal(check(move.replaceAll('pen', 'conn'), session).findings.length, 0);
});

test("a lost update is still found if a struct only wraps the store's pid", () => {
  const store =
    'def get_x(s), do: if(s.pid, do: GenServer.call(s.pid, :x), else: s.default)\ndef set_x(s, x), do: GenServer.call(s.pid, {:x, x})';
  assert.equal(check('def move(s), do: B.set_x(s, B.get_x(s) + 1)', store).findings.length, 1);
});

test('an Agent counts as shared only if it is named or reaches another process', () => {
  const add = 'def add(agent) do\nn = Agent.get(agent, & &1)\nAgent.update(agent, fn _ -> n + 1 end)\nend';
  const count = (options: string, use: string) =>
    check(add, `def run do\n{:ok, a} = Agent.start_link(fn -> 0 end${options})\n${use}\nend`).findings.length;
  assert.equal(count('', 'A.add(a)'), 0);
  assert.equal(count(', name: B', 'A.add(a)'), 1);
  assert.equal(count('', 'A.add(a)\nA.add(Shared)'), 1);
  assert.equal(count('', 'for _ <- 1..2, do: Task.async(fn -> A.add(a) end)'), 1);
});

const twoRules = (comment = ''): string => `def add(more) do
  put_all(Map.merge(get_all(), more)) ${comment}
end
def one, do: add(%{a: 1})
def two, do: add(%{b: 2})
defp get_all, do: :ets.lookup_element(:t, :all, 2)
defp put_all(all), do: :ets.insert(:t, {:all, all})`;

test('two rules and two callers give one finding, which a comment for either rule silences', () => {
  assert.deepEqual(
    check(twoRules()).findings.map(({ rule }) => rule.id),
    [ets],
  );
  for (const names of [kv, ets, `${kv}, ${ets}`])
    assert.equal(check(twoRules(`# netsplit:disable-for-this-line ${names} -- one writer`)).findings.length, 0, names);
});

test('a deduplicated finding keeps the suggestion of its duplicate', () => {
  const store = 'def get(k), do: :ets.lookup_element(:t, k, 2)\ndef put(k, v), do: :ets.insert(:t, {k, v})';
  const { findings } = check('def hit(k) do\nn = B.get(k)\nB.put(k, n + 1)\n:ok\nend', store);
  const offered = findings.map(({ rule, suggestions }) => [rule.id, suggestions?.()[0]?.title]);
  assert.deepEqual(offered, [[ets, 'Use :ets.update_counter']]);
});

test('a baseline entry for either rule matches the deduplicated finding, and none is stale', () => {
  const { text, findings } = check(twoRules());
  for (const ids of [[kv], [ets], [kv, ets]]) {
    const entries = ids.map((rule) => {
      const { range } = check(twoRules(), '', [rule]).findings[0] as LintFinding;
      const fingerprint = createFingerprinter()(rule, path, text, range);
      return [fingerprint, { rule, path, fingerprint }] as const;
    });
    const matches = matchBaseline({ file: '/app/baseline.json', entries: new Map(entries) }, `/app/${path}`, text, findings);
    assert.deepEqual([matches.has(findings[0] as LintFinding), new Set(matches.values()).size], [true, ids.length]);
  }
});

test('Redis locks written with ~w are reported, but get no edit', () => {
  const release = 'def unlock(id), do: Redix.command(:r, ~w(DEL lock:#{id}))';
  for (const [body, message] of [
    [`def lock(id, ttl), do: Redix.command(:r, ~w(SET lock:#{id} 1 NX PX #{ttl}))\n${release}`, /^Unsafe Redis lock release/],
    [`def lock(id), do: Redix.command(:r, ~w[SET lock:#{id} 1 NX])\n${release}`, /without a TTL/],
  ] as const) {
    const [finding] = check(body, '', [kv, 'redis-lock-unsafe']).findings;
    assert.match(finding?.message ?? '', message);
    assert.deepEqual(finding?.suggestions?.().filter(isReady) ?? [], []);
  }
});

test('a Redis lost update written with ~w gets a suggestion, unless an option is interpolated', () => {
  const editFor = (words: string): string | undefined => {
    const [finding] = check(
      `def add(k, o) do\nn = Redix.command!(:r, ~w(GET n:#{k}))\nRedix.command!(:r, ~w(SET n:#{k} ${words}))\nend`,
    ).findings;
    assert.match(finding?.message ?? '', /^Lost update/);
    return finding
      ?.suggestions?.()[0]
      ?.edits.map(({ newText }) => newText)
      .join();
  };
  assert.match(editFor('#{String.to_integer(n) + 1} EX 9') ?? '', /\["INCRBY", "n:#\{k\}", 1\].*\["EXPIRE", "n:#\{k\}", "9"\]/s);
  assert.match(editFor('#{n},x') ?? '', /\["EVAL", set_if_unchanged, 1, "n:#\{k\}", n \|\| "", "#\{n\},x"\]/);
  assert.equal(editFor('#{n},x #{o}'), undefined);
});

test('a comment after the read moves into the Agent with its statement', () => {
  const [finding] = check('def add do\nn = Agent.get(B, & &1)\n# One more.\nAgent.update(B, fn _ -> n + 1 end)\nend').findings;
  assert.match(finding?.suggestions?.()[0]?.edits[0]?.newText ?? '', /fn n ->\s+# One more\.\s+n \+ 1/);
});

test('a timer that prunes a cache on every node is not reported, unless it evicts only the rows that it deleted', () => {
  const sweeping = (eviction: string) =>
    check(
      `use GenServer
      def init(_), do: {:ok, for(b <- A.Repo.all(B), do: :ets.insert(:t, {b.id, b}))}
      def handle_info(:sweep, state) do
        {_, ids} = A.Repo.delete_all(B)
        ${eviction}
        Process.send_after(self(), :sweep, 1000)
        {:noreply, state}
      end`,
      'use Ecto.Schema\nschema "b" do\nend',
      ['cache-cleared-on-one-node'],
    );
  assert.match(sweeping(':ets.delete_all_objects(:t)').why, /Every node prunes/);
  assert.equal(sweeping('for id <- ids, do: :ets.delete(:t, id)').findings.length, 1);
});

test('without an edit, `update_counter` is advised only for a row whose columns it can write', () => {
  const adviceFor = (columns: string) =>
    check(
      `def hit(key, page) do
        [{_, n, _}] = :ets.lookup(:hits, key)
        B.report(n)
        :ets.insert(:hits, {key, ${columns}})
      end`,
    ).findings.map(({ message }) => message.includes('update_counter'));
  assert.deepEqual(adviceFor('n + 1, n + 2'), [true]);
  for (const columns of ['n + 1, page', '%{count: n + 1}', '{n + 1, 0}', 'n + 1, [n]', 'Map.put(page, :count, n + 1)'])
    assert.deepEqual(adviceFor(columns), [false], columns);
});
