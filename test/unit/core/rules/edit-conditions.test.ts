/** Edits that are right only under a condition: each is offered where the code shows it, and withheld on a near miss. */

import assert from 'node:assert/strict';
import test from 'node:test';
import { createExtractor } from '../../../../core/elixir/extract';
import { isReady } from '../../../../core/lint/conflicts';
import { lint } from '../../../../core/lint/linter';
import type { Suggestion } from '../../../../core/lint/rule';
import { rules } from '../../../../core/rules';
import { transactionAround } from '../../../../core/rules/race/edits/locking/effects';
import { parsedProject } from '../../../support/project';

const extract = await createExtractor();

/** The edits for the rule's findings in the first of the sources. */
function editsFor(rule: string, ...sources: readonly string[]): readonly Suggestion[] {
  const facts = sources.map((text, at) => extract(`lib/file_${at}.ex`, text));
  const context = { rpcWrappers: [], project: parsedProject({ facts }) };
  const options = { rules: rules.filter(({ id }) => id === rule), context, strict: true };
  const { findings, failures } = lint(facts[0] ?? assert.fail(), { ...options, levelOf: ({ severity }) => severity });
  assert.deepEqual(failures, []);
  assert.notEqual(findings.length, 0);
  return findings.flatMap(({ suggestions }) => suggestions?.() ?? []);
}

function testEach<Case>(
  edit: string,
  editsOf: (input: Case) => readonly Suggestion[],
  cases: Record<'offered' | 'withheld', Record<string, Case>>,
) {
  for (const [outcome, inputs] of Object.entries(cases))
    for (const [name, input] of Object.entries(inputs))
      test(`${edit} is ${outcome} for ${name}`, () => assert.equal(editsOf(input).length > 0, outcome === 'offered'));
}

type Singleton = Partial<Record<'use' | 'before' | 'init' | 'more' | 'children' | 'options', string>>;

const singleton = (name: string, { use = '', before = '', init = '{:ok, arg}', more = '' }: Singleton = {}) => `defmodule ${name} do
  use GenServer${use}
  def start_link(arg) do
    ${before}
    GenServer.start_link(__MODULE__, arg, name: {:global, __MODULE__})
  end
  def init(arg) do
    ${init}
  end
  ${more}
end`;

const standbyFor = ({ children = '[Leader]', options = 'strategy: :one_for_one', ...parts }: Singleton) =>
  editsFor(
    'global-name-already-started',
    singleton('Leader', parts),
    `defmodule App do\n  use Application\n  def start(_, _), do: Supervisor.start_link(${children}, ${options})\nend`,
    'defmodule Setup do\n  def state(n), do: %{n: n}\n  def load, do: :mnesia.clear_table(:stock)\n  def extra, do: [A, B, C]\nend',
    ...['A', 'B', 'C'].map((name) => singleton(name)),
  );

const erasing = (head: string, more = '') => `def ${head} do\n:mnesia.clear_table(:stock)\n${more}\n{:noreply, state}\nend`;
const timer = 'Process.send_after(self(), :work, 1_000)';

testEach<Singleton>('the standby', standbyFor, {
  offered: {
    'a plain singleton': {},
    'a state that another module computes': { init: '{:ok, Setup.state(arg)}' },
    'a start that reads and subscribes': { init: 'Phoenix.PubSub.subscribe(Bus, "a")\n{:ok, Repo.all(Item)}' },
    'periodic work': { init: `${timer}\n{:ok, arg}`, more: erasing('handle_info(:work, state)', timer) },
    'three singletons': { children: '[Leader, A, B, {Registry, keys: :unique, name: Names}]' },
    'four singletons under a raised limit': { children: '[Leader, A, B, C]', options: 'strategy: :one_for_one, max_restarts: 4' },
    'a transient sibling': { children: '[Leader, Supervisor.child_spec(A, restart: :transient)]' },
    'a map that overrides a transient module': { use: ', restart: :transient', children: '[%{id: 1, start: {Leader, :start_link, [1]}}]' },
  },
  withheld: {
    'a write in init/1': { init: ':mnesia.delete_schema([node()])\n{:ok, arg}' },
    'a write in another module': { init: '{:ok, Setup.load()}' },
    'a write in start_link': { before: 'Setup.load()' },
    'a write in handle_continue/2': { init: '{:ok, arg, {:continue, :work}}', more: erasing('handle_continue(:work, state)') },
    'a write after a message': { init: `${timer}\n{:ok, arg}`, more: erasing('handle_info(:work, state)') },
    'a clause for the first tick': { init: `${timer}\n{:ok, :new}`, more: erasing('handle_info(:work, :new = state)', timer) },
    'a branch for the first tick': {
      init: `${timer}\n{:ok, true}`,
      more: `def handle_info(:work, first) do\nif first, do: Setup.load()\n${timer}\n{:noreply, false}\nend`,
    },
    'a first message that shares its tag with the tick': {
      init: 'send(self(), {:work, :reset})\n{:ok, arg}',
      more: erasing('handle_info({:work, :reset}, state)', 'Process.send_after(self(), {:work, :poll}, 1_000)'),
    },
    'a write after a timeout': { init: '{:ok, arg, 0}', more: erasing('handle_info(:timeout, state)') },
    'an unknown library': { init: '{:ok, Vendor.get(arg)}' },
    'a given function': { init: '{:ok, arg.()}' },
    'a transient module': { use: ', restart: :transient' },
    'a computed restart mode': { use: ', restart: @restart' },
    'a transient map': { children: '[%{id: 1, start: {Leader, :start_link, [1]}, restart: :transient}]' },
    'a transient override': { children: '[Supervisor.child_spec(Leader, restart: :transient)]' },
    'four singletons': { children: '[Leader, A, B, C]' },
    'singletons in a loop': { children: '[Leader] ++ for(n <- 1..5, do: {Part, name: {:global, n}})' },
    'children from another module': { children: '[Leader] ++ Setup.extra()' },
    'a lowered limit': { options: 'strategy: :one_for_one, max_restarts: 0' },
    'a strategy that restarts siblings': { options: 'strategy: :one_for_all' },
  },
});

const credit = `account = Repo.get!(Account, id)
  account |> Ecto.Changeset.change(balance: account.balance + 1) |> Repo.update!()`;
const behind = (lookup: string, then = '') => `case ${lookup} do\nnil -> :error\npayment ->\n${credit}\n${then}\nend`;
const set = (changes: string) => `payment |> Ecto.Changeset.change(${changes}) |> Repo.update!()`;

const incrementFor = (body: string) =>
  editsFor(
    'repo-read-modify-write',
    `defmodule Shop do\nimport Ecto.Query\ndef credit(id, code) do\n${body}\nend\nend`,
    `defmodule Payments do
      def find(code), do: Repo.get_by(Payment, code: code)
      def close(payment), do: ${set('code: nil')}
    end`,
  ).filter(isReady);

testEach('the increment', incrementFor, {
  offered: {
    'a lookup by key': behind('Repo.get(Payment, code)'),
    'a lookup in another module': behind('Payments.find(code)'),
  },
  withheld: {
    'a lookup and an insert': behind('Payments.find(code)', 'Repo.insert!(%Entry{code: code})'),
    'a lookup by a constant': behind('Repo.get_by(Payment, code: code, credited: false)', set('credited: true')),
    'a column that another module clears': behind('Payments.find(code)', 'Payments.close(payment)'),
    'a row that is deleted': behind('Repo.get(Payment, code)', 'Repo.delete!(payment)'),
    'a lookup that raises': `payment = Repo.get_by!(Payment, code: code, phase: 1)\n${credit}\n${set('phase: 2')}`,
  },
});

const swapFor = (helper: string) =>
  editsFor(
    'ets-read-modify-write',
    `defmodule Shop do
      def new, do: :ets.new(:carts, [:named_table, :public])
      def add(id, item) do
        ensure_ready()
        [{_, items}] = :ets.lookup(:carts, id)
        :ets.insert(:carts, {id, [item | items]})
      end
      defp ensure_ready, do: ${helper}
    end`,
  ).filter(({ title }) => title.startsWith('Swap'));

testEach('the swap with a retry', swapFor, {
  offered: { 'a helper that creates a table': 'if(:ets.whereis(:log) == :undefined, do: :ets.new(:log, [:named_table]))' },
  withheld: { 'a helper that would charge again': 'Billing.charge()' },
});

test('a function that is only named like a generated helper is no transaction', () => {
  const isInTransaction = (body: string) => {
    const file = extract(
      'lib/a.ex',
      `defmodule A do\n  def run, do: atomically(fn -> Work.pay() end)\n  defp atomically(fun), do: ${body}\nend\n`,
    );
    return transactionAround(file, file.calls.get('Work.pay')?.[0] ?? assert.fail()) !== undefined;
  };
  assert.deepEqual(['Shop.Repo.transaction(fun)', 'fun.()'].map(isInTransaction), [true, false]);
});
