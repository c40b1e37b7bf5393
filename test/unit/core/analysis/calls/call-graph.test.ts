/** Cross-function analysis must not depend on the order of queries, and must reflect every edit. */

import assert from 'node:assert/strict';
import test from 'node:test';
import { callersOf, defineCallSearch, leadsToEffect, stepAt } from '../../../../../core/analysis/calls/call-graph';
import { mayRunInside } from '../../../../../core/analysis/solver/call-paths';
import type { Code } from '../../../../../core/analysis/summaries/project-code';
import { createExtractor } from '../../../../../core/elixir/extract';
import type { FileFacts } from '../../../../../core/elixir/facts';
import { parsedProject } from '../../../../support/project';

const extract = await createExtractor();

const texts: Readonly<Record<string, string>> = {
  'lib/a.ex': `defmodule A do
  def run(x), do: B.step(x)
  def stop(x), do: if(x > 0, do: run(x - 1))
end`,
  'lib/b.ex': `defmodule B do
  alias A, as: First
  def step(x), do: Repo.transaction(fn -> C.save(x) end)
  def again(x), do: First.stop(x)
end`,
  'lib/c.ex': `defmodule C do
  use GenServer
  def save(x), do: GenServer.call(__MODULE__, {:save, x})
  def read(x), do: GenServer.call(__MODULE__, {:read, x})
  def handle_call({:save, x}, _from, state), do: {:reply, Repo.insert!(x), state}
  def handle_call({:read, x}, _from, state), do: {:reply, A.stop(x), state}
end`,
};

const files = Object.fromEntries(Object.entries(texts).map(([path, text]) => [path, extract(path, text)]));

const codeWith = (facts: readonly FileFacts[]): Code => parsedProject({ facts }).code;

const writes = new Set(['inserts rows'] as const);
const inserts = defineCallSearch(/Repo/, (_, step) => step.calls === 'Repo.insert!');

/** Runs all queries on each function, in listed or reverse order, and returns the sorted results. */
function answers(code: Code, backwards: boolean): readonly string[] {
  const names = ['A.run', 'A.stop', 'B.step', 'B.again', 'C.save', 'C.read'];
  const told = (backwards ? names.reverse() : names).map((name) => {
    const [fn] = code.functionsNamed(name);
    const found = fn && inserts(code, { function: fn, at: 0 });
    const callers = fn ? callersOf(code, { function: fn, at: 0 }).map((caller) => `${caller.function.module}.${caller.function.name}`) : [];
    return `${name} ${leadsToEffect(code, { calls: name }, writes)} ${found ? stepAt(found).calls : ''} ${fn && mayRunInside(code, { function: fn, at: 0 }, 'transaction')} ${callers}`;
  });
  return told.sort();
}

test('call analysis across files, aliases and GenServer messages is independent of file and query order', () => {
  // `leadsToEffect` follows calls three functions deep, and the insert is four away from `A.run`.
  const expected = [
    'A.run false Repo.insert! false A.stop',
    'A.stop false  false B.again,C.handle_call',
    'B.again false  false ',
    'B.step true Repo.insert! true A.run',
    'C.read false  false ',
    'C.save true Repo.insert! true B.step',
  ];
  for (const facts of [Object.values(files), Object.values(files).reverse()]) {
    for (const backwards of [false, true]) assert.deepEqual(answers(codeWith(facts), backwards), expected);
  }
});

test('an edit changes the call analysis of the new project state, but not of the old', () => {
  const before = codeWith(Object.values(files));
  assert.equal(leadsToEffect(before, { calls: 'B.step' }, writes), true);
  const edited = extract('lib/b.ex', (texts['lib/b.ex'] as string).replace('C.save(x)', 'x'));
  const after = codeWith([...Object.values(files).filter(({ path }) => path !== edited.path), edited]);
  assert.equal(leadsToEffect(after, { calls: 'B.step' }, writes), false);
  assert.equal(leadsToEffect(before, { calls: 'B.step' }, writes), true);
});
