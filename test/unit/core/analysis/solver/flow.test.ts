/** The value tracer: `source()` is the source, `clean(…)` a barrier, and the argument of `sink(…)` is traced. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { defineFlow } from '../../../../../core/analysis/solver/flow';
import { defineForwardFlow } from '../../../../../core/analysis/solver/flow-onward';
import { traceBack } from '../../../../../core/analysis/values/flow/backward';
import { everything } from '../../../../../core/analysis/values/flow/parts';
import { createExtractor } from '../../../../../core/elixir/extract';
import type { Call, Expr } from '../../../../../core/elixir/ir';
import { parsedProject } from '../../../../support/project';

const extract = await createExtractor();

const isCall = (e: Expr, name: string): e is Call => e.kind === 'call' && e.name === name;
const sourceAndBarrier = { from: (_: unknown, e: Expr) => isCall(e, 'source'), stopAt: (_: unknown, e: Expr) => isCall(e, 'clean') };
const copied = defineFlow('copied in a test', sourceAndBarrier);
const computed = defineFlow('computed in a test', { ...sourceAndBarrier, isComputed: true });

/** The modules are named `A`, `B`, …, each in a file of its own. */
const filesOf = (modules: readonly string[]) =>
  modules.map((body, at) => extract(`lib/${'abcd'[at]}.ex`, `defmodule ${'ABCD'[at]} do\n${body}\nend`));

function traceSink(modules: readonly string[], flow = copied) {
  const facts = filesOf(modules);
  const [file] = facts;
  const sink = file?.exprs.find((e) => isCall(e, 'sink'))?.args[0];
  assert.ok(file && sink);
  return flow.into(file, sink, parsedProject({ facts }).code);
}

const server = (state: string, rest: string) => `use GenServer\ndef init(_), do: {:ok, ${state}}\n${rest}`;
const multi = (name: string) => `def f do
  Ecto.Multi.new()
  |> Ecto.Multi.run(:row, fn _repo, _ -> {:ok, source()} end)
  |> Ecto.Multi.put(:other, 1)
  |> Ecto.Multi.update(:new, fn %{${name}: row} -> sink(row) end)
end`;
const child = (key: string) => [
  `use GenServer
  def start_link(opts), do: GenServer.start_link(__MODULE__, Map.new(opts))
  def init(%{peers: peers, size: size}), do: {:ok, %{cluster: %{peers: peers, size: size}, votes: []}}
  def handle_cast({:vote, from}, state), do: {:noreply, count(%{state | votes: [from | state.votes]})}
  defp count(state), do: tap(state, fn _ -> sink(state.cluster.${key}) end)`,
  'def open, do: DynamicSupervisor.start_child(S, {A, size: 3, peers: C.others()})',
  server('source()', 'def others, do: GenServer.call(__MODULE__, :others)\ndef handle_call(:others, _, all), do: {:reply, all, all}'),
];

const cases: readonly (readonly [name: string, verdict: string, ...modules: string[]])[] = [
  ['a pattern', 'yes', 'def f do\n{_, %{a: [x | _]}} = {1, %{a: [source()]}}\nsink(x)\nend'],
  ['another part of a pattern', 'no', 'def f do\n{x, _} = {1, source()}\nsink(x)\nend'],
  ['another tag', 'no', 'def f(c) do\nwith {:ok, x} <- if(c, do: {:ok, 1}, else: {:error, source()}), do: sink(x)\nend'],
  ['a barrier', 'no', 'def f, do: sink(clean(source()))'],
  ['an unknown function', 'unknown', 'def f, do: sink(Other.g(source()))'],
  ['a parameter without callers', 'unknown', 'def f(x), do: sink(x)'],
  ['an attribute and `then`', 'yes', '@a source()\ndef f, do: @a |> then(&{&1, 1}) |> elem(0) |> sink()'],
  ['a default', 'yes', 'def f, do: g(1)\ndefp g(a \\\\ source(), _b), do: sink(a)'],
  ['a default that is overridden', 'no', 'def f, do: g(1, 2)\ndefp g(a \\\\ source(), _b), do: sink(a)'],
  ['a field that is overwritten', 'no', 'def f, do: sink(Map.put(%{a: source()}, :a, 1).a)'],
  ['another call of a helper', 'no', 'def f, do: {same(source()), sink(same(1))}\ndefp same(x), do: x'],
  ['recursion', 'yes', 'def f, do: sink(g(1, 3))\ndefp g(x, 0), do: x\ndefp g(_, n), do: g(source(), n - 1)'],
  ['`defdelegate`', 'yes', 'def f, do: sink(B.g())', 'defdelegate g, to: C', 'def g, do: source()'],
  ['helpers in other files', 'yes', 'def f, do: sink(B.g(source()))', 'def g(x), do: C.wrap(x).a', 'def wrap(x), do: %{a: x}'],
  ['another call in another file', 'no', 'def f, do: sink(B.same(1))', 'def same(x), do: x', 'def g, do: B.same(source())'],
  ['a caller in another file', 'yes', 'def f(x), do: sink(x)', 'def g, do: A.f(source())'],
  ['a step of a Multi', 'yes', multi('row')],
  ['another step of a Multi', 'no', multi('other')],
  ['a reply, the options of a child, and its state', 'yes', ...child('peers')],
  ['another option of a child', 'no', ...child('size')],
  ['a message', 'yes', server('1', 'def handle_cast({:put, x}, _), do: sink(x)'), 'def g, do: GenServer.cast(A, {:put, source()})'],
  ['a table', 'yes', 'def f, do: for({_, x} <- :ets.tab2list(:rows), do: sink(x))', 'def g, do: :ets.insert(:rows, {1, source()})'],
  ['another column', 'no', 'def f, do: for({x, _} <- :ets.tab2list(:rows), do: sink(x))', 'def g, do: :ets.insert(:rows, {1, source()})'],
];

for (const [name, verdict, ...modules] of cases)
  test(`backward trace through ${name}: ${verdict}`, () => assert.equal(traceSink(modules).verdict, verdict));

test('only a flow with `isComputed` traces through operators and unknown functions', () => {
  const code = ['def f, do: sink(Other.change(a: source().count + 1))'];
  assert.deepEqual([traceSink(code).verdict, traceSink(code, computed).verdict], ['unknown', 'yes']);
});

test('a source in another file has a place, but no expression', () => {
  const [source] = traceSink(child('peers')).sources;
  assert.equal(source?.at.path, 'lib/c.ex');
  assert.equal(source?.expr, undefined);
});

const reachOf = defineForwardFlow('sunk in a test', { to: (_file, { by }) => isCall(by, 'sink') || undefined });

const forwardCases: readonly (readonly [name: string, verdict: string, ...modules: string[]])[] = [
  ['a tuple and a pattern', 'yes', 'def f do\n{_, x} = {1, source()}\nsink(x)\nend'],
  ['another part of a pattern', 'no', 'def f do\n{x, _} = {1, source()}\nsink(x)\nend'],
  ['mapped and visited', 'yes', 'def f(all), do: all |> Enum.map(fn _ -> %{a: source()} end) |> Enum.each(&sink(&1.a))'],
  ['another call of a helper', 'no', 'def f do\nsame(source())\nsink(same(1))\nend\ndefp same(x), do: x'],
  ['an unknown function', 'unknown', 'def f, do: Other.g(source())'],
  ['a function in another file', 'yes', 'def f, do: B.g(a: source())', 'def g(options), do: sink(options[:a])'],
  ['a caller in another file', 'yes', 'def f, do: {:ok, source()}', 'def g, do: with({:ok, x} <- A.f(), do: sink(x))'],
];

for (const [name, verdict, ...modules] of forwardCases) {
  test(`forward trace through ${name}: ${verdict}`, () => {
    const facts = filesOf(modules);
    const source = facts[0]?.exprs.find((e) => isCall(e, 'source'));
    assert.ok(source);
    const { sinks, isOpen } = reachOf(parsedProject({ facts }).code, { path: 'lib/a.ex', range: source.callee });
    assert.equal(sinks.length > 0 ? 'yes' : isOpen ? 'unknown' : 'no', verdict);
  });
}

test('a value that recurses through many of its own fields is traced in under 5,000 visits', () => {
  const clauses = [...'abcdefgh'].map((key) => `def walk(tree, :${key}), do: walk(tree.${key}, next())`);
  const start = 'def start, do: walk(%{h: %{g: %{f: %{e: %{d: %{c: %{b: source()}}}}}}}, next())';
  const [file] = filesOf([[start, ...clauses, 'def walk(tree, _), do: sink(tree)'].join('\n')]);
  const sink = file?.exprs.find((e) => isCall(e, 'sink'))?.args[0];
  assert.ok(file && sink);
  const { visits, sources } = traceBack(file, { ...sourceAndBarrier, limit: Number.POSITIVE_INFINITY }, [[sink, [everything]]]);
  assert.ok(sources.length > 0);
  assert.ok(visits.length < 5000, `${visits.length} visits`);
});
