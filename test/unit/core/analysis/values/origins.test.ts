import assert from 'node:assert/strict';
import test from 'node:test';
import { fieldWritesAround } from '../../../../../core/analysis/summaries/field-writes';
import { argumentsPassedTo, definitionOf, dependsOn, precedes, sameValue } from '../../../../../core/analysis/values/data-flow';
import { mayHaveDistinctRequester } from '../../../../../core/analysis/values/lock-arguments';
import { type Origin, originsOf } from '../../../../../core/analysis/values/origins';
import { createExtractor } from '../../../../../core/elixir/extract';
import { callsTo, type FileFacts, textOf } from '../../../../../core/elixir/facts';
import type { Expr } from '../../../../../core/elixir/ir';

const extract = await createExtractor();

/** An origin in words, as the tests below write it. */
function describe(o: Origin): string {
  switch (o.kind) {
    case 'clock':
      return `${o.clock} clock${o.shifted ? ' shifted' : ''}`;
    case 'duration':
      return `${o.clock} duration`;
    case 'nodes':
      return ['nodes', ...(o.self ? ['self'] : []), ...(o.counted ? ['counted'] : []), ...(o.part ? ['part'] : [])].join(' ');
    case 'remote':
      return `${o.at.module?.slice(1)}${o.path.length > 0 ? ' part' : ''}`;
    case 'parameter':
      return `parameter ${o.index}${o.path.map((s) => (s.step === 'key' ? `.${s.key}` : `[${s.step}]`)).join('')}`;
    case 'field':
      return `field ${o.name}`;
    case 'call':
      return `call ${o.at.name}`;
    default:
      return o.kind;
  }
}

/** For each marker line `# ^^^ origin, origin`, checks the origins of the innermost expression above the carets. */
function check(text: string): void {
  const file = extract('lib/example.ex', text);
  const lines = text.split('\n');
  let offset = 0;
  let before = 0;
  let checked = 0;
  for (const line of lines) {
    const marker = /^(\s*#\s*)(\^+) (.+)$/.exec(line);
    if (marker) {
      const [, lead, carets, expected] = marker as unknown as [string, string, string, string];
      const start = before + lead.length;
      const e = at(file, start, start + carets.length);
      assert.ok(e, `no expression under the carets: ${line}`);
      assert.deepEqual(
        [...new Set(originsOf(file, e).map(describe))].sort(),
        expected.split(', ').sort(),
        `${line}\n${text.slice(start, start + carets.length)}`,
      );
      checked++;
    } else before = offset;
    offset += line.length + 1;
  }
  assert.ok(checked > 0, 'a test without carets tests nothing');
}

function at(file: FileFacts, start: number, end: number): Expr | undefined {
  return file.exprs.find((e) => e.range.start === start && e.range.end === end);
}

test('clocks: origins are traced through variables, unit conversions, helpers and arithmetic', () => {
  check(`
defmodule A do
  def f(msg) do
    start = System.system_time(:millisecond)
    work(start)
    #    ^^^^^ wall clock
    later = div(start, 1000) + 30
    keep(later)
    #    ^^^^^ wall clock shifted
    took = System.system_time(:millisecond) - start
    log(took)
    #   ^^^^ wall duration
    age = System.system_time(:millisecond) - msg.sent_at
    log(age)
    #   ^^^ unknown
    log(now())
    #   ^^^^^ monotonic clock
    log(DateTime.to_unix(DateTime.add(DateTime.utc_now(), 5)))
    #   ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^ wall clock shifted
  end

  defp now, do: System.monotonic_time()
end`);
});

test('the origins of branches are united, and bindings stay local to their branch', () => {
  check(`
def f(x) do
  t = if x, do: System.monotonic_time(), else: System.os_time()
  log(t)
  #   ^ monotonic clock, wall clock
  v = 1
  case x do
    1 ->
      v = System.os_time()
      log(v)
      #   ^ wall clock

    _ ->
      log(v)
      #   ^ constant
  end

  log(v)
  #   ^ constant
end`);
});

test('destructuring gives each variable the origin of its own part', () => {
  check(`
def f(opts) do
  {a, [b | _]} = {System.os_time(), [node(), :x]}
  log(a)
  #   ^ wall clock
  log(b)
  #   ^ this-node
  %{ttl: ttl} = opts
  log(ttl)
  #   ^^^ parameter 0.ttl
  log(opts.ttl)
  #   ^^^^^^^^ parameter 0.ttl
end`);
});

test('visible nodes: the origin records whether they include this node, are counted or are filtered', () => {
  check(`
def f do
  others = Node.list()
  log(others)
  #   ^^^^^^ nodes
  all = [node() | Node.list()]
  log(length(all))
  #   ^^^^^^^^^^^ nodes self counted
  log(Node.list([:this, :visible]))
  #   ^^^^^^^^^^^^^^^^^^^^^^^^^^^^ nodes self
  log(Enum.count(others) + 1)
  #   ^^^^^^^^^^^^^^^^^^^^^^ nodes self counted
  log(Enum.filter(others, &ok?/1))
  #   ^^^^^^^^^^^^^^^^^^^^^^^^^^^ nodes part
  for n <- others do
    log(n)
    #   ^ nodes part
  end
  others |> Enum.sort() |> hd() |> log()
end`);
});

test('parameters: a private function gets the origins of its arguments, and a public one also keeps the parameter origin', () => {
  check(`
defmodule A do
  def run, do: loop(System.os_time(), 3)

  defp loop(started, left) do
    log(started)
    #   ^^^^^^^ wall clock
    loop(started, left - 1)
  end

  def public(t) do
    log(t)
    #   ^ monotonic clock, parameter 0
  end

  def other, do: public(System.monotonic_time())
end`);
});

test('results of remote calls keep their :rpc or :erpc origin', () => {
  check(`
def f(n) do
  r = :rpc.call(n, M, :f, [])
  log(r)
  #   ^ rpc
  {:ok, v} = :erpc.call(n, M, :f, [], 5_000)
  log(v)
  #   ^ erpc part
  log(Application.get_env(:app, :size))
  #   ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^ setting
  log(Unknown.thing(n))
  #   ^^^^^^^^^^^^^^^^ call thing
end`);
});

test('fieldWrites collects writes across the module, and ignores patterns', () => {
  const file = extract(
    'a.ex',
    `defmodule A do
  use GenServer
  def init(_), do: {:ok, %{seen: System.os_time(), n: 0}}
  def handle_cast(:a, %{seen: old} = s), do: {:noreply, %{s | seen: DateTime.utc_now()}}
  def handle_cast(:b, s), do: {:noreply, Map.put(s, :seen, nil)}
end`,
  );
  const anywhere = callsTo(file, ['System.os_time'])[0]!;
  assert.deepEqual(
    fieldWritesAround(file, anywhere, 'seen').map((e) => file.text.slice(e.range.start, e.range.end)),
    ['System.os_time()', 'DateTime.utc_now()', 'nil'],
  );
});

test('dependsOn, precedes and sameValue follow data flow and branches', () => {
  const file = extract(
    'a.ex',
    `def f(k) do
  case :ets.lookup(:t, k) do
    [{_, n}] -> :ets.insert(:t, {k, n + 1})
    [] -> :ets.insert(:t, {k, compute()})
  end
end`,
  );
  const [read] = callsTo(file, [':ets.lookup']);
  const [found, missing] = callsTo(file, [':ets.insert']);
  assert.ok(read && found && missing);
  assert.equal(dependsOn(file, found.args[1]!, read), true);
  assert.equal(dependsOn(file, missing.args[1]!, read), false);
  assert.equal(precedes(file, read, found), true);
  assert.equal(precedes(file, found, read), false);
  assert.equal(precedes(file, found, missing), false);
  assert.equal(sameValue(file, read.args[1]!, (found.args[1] as Extract<Expr, { kind: 'tuple' }>).items[0]!), true);
});

test('a rebound variable is not the same value', () => {
  const file = extract('a.ex', 'def f(k) do\n  get(k)\n  k = next(k)\n  put(k)\nend');
  const [get] = [...file.calls.values()].flat().filter((c) => c.name === 'get');
  const [put] = [...file.calls.values()].flat().filter((c) => c.name === 'put');
  assert.equal(sameValue(file, get!.args[0]!, put!.args[0]!), false);
});

test('definitions are followed through variables, attributes and functions', () => {
  const file = extract(
    'a.ex',
    'defmodule A do\n  @n 5\n  def f do\n    q = quorum()\n    use_it(q)\n  end\n  defp quorum, do: div(@n, 2)\nend',
  );
  const [call] = [...file.calls.values()].flat().filter((c) => c.name === 'use_it');
  const definition = definitionOf(file, call!.args[0]!);
  assert.equal(file.text.slice(definition.range.start, definition.range.end), 'div(@n, 2)');
});

test('a :global lock requester that is the same for all callers is not a real requester', () => {
  const real = (id: string): boolean => {
    const file = extract(
      'a.ex',
      `def f(table, owner_pid) do\n  me = self()\n  :global.trans(${id}, fn -> log(me, table, owner_pid) end)\nend`,
    );
    return mayHaveDistinctRequester(file, callsTo(file, [':global.trans'])[0]!);
  };
  assert.deepEqual(['{:a, self()}', '{:a, me}', '{:a, owner_pid}', '{:a, {node(), self()}}', '{:a, node()}', 'id()'].map(real), [
    true,
    true,
    true,
    true,
    true,
    true,
  ]);
  assert.deepEqual(['{:a, :b}', '{__MODULE__, table}', '{:a, "x"}', '{:a, @name}'].map(real), [false, false, false, true]);
});

test('arguments skip the omitted parameters, wherever the defaults are', () => {
  const head = 'defp f(a \\\\ 0, b \\\\ 0, c)';
  for (const definition of [`${head}, do: c`, `${head}\ndefp f(a, b, c), do: c`]) {
    const file = extract('lib/a.ex', `defmodule A do\n${definition}\ndef g, do: {f(:c1), f(:a2, :c2), f(:a3, :b3, :c3)}\nend`);
    const def = file.modules[0]?.functions[0];
    assert.ok(def);
    const passed = [0, 1, 2].map((index) => argumentsPassedTo(file, def, index).map(({ range }) => textOf(file, range)));
    assert.deepEqual(passed, [[':a2', ':a3'], [':b3'], [':c1', ':c2', ':c3']]);
  }
});

test('origins follow the defaults of a head without a body', () =>
  check(String.raw`
    defmodule A do
      def g, do: f(System.os_time())
      defp f(nodes \\ Node.list(), time)
      defp f(nodes, time) do
        {nodes, time}
      #  ^^^^^ nodes
      #         ^^^^ wall clock
      end
    end`));
