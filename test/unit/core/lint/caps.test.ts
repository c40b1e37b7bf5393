/** A cap that an analysis reaches is reported for every rule that uses its result. */

import assert from 'node:assert/strict';
import test from 'node:test';
import { codeAround } from '../../../../core/analysis/summaries/project-code';
import { createExtractor } from '../../../../core/elixir/extract';
import { callsTo, type FileFacts, onceFor } from '../../../../core/elixir/facts';
import { firstUpTo, noteDepth } from '../../../../core/incremental/caps';
import { lint } from '../../../../core/lint/linter';
import type { Rule } from '../../../../core/lint/rule';
import clockWallElapsedState from '../../../../core/rules/clock/clock-wall-elapsed-state';
import remoteProcessAlive from '../../../../core/rules/rpc/remote-process-alive';
import { parsedProject } from '../../../support/project';

const extract = await createExtractor();

const firstBugs = (file: FileFacts) => firstUpTo(callsTo(file, ['Bug.here']), 1, 'bugs').map(({ callee }) => callee);
const gathered = (file: FileFacts) => codeAround(file, undefined).gatherIn(file.path, firstBugs);

const ruleOf = (id: string, find: typeof gathered): Rule => ({
  id,
  summary: 'Reports `Bug.here`.',
  category: 'correctness',
  severity: 'info',
  triggers: { calls: ['Bug.here'] },
  check: (file) => find(file).map((range) => ({ range, message: 'Bug.' })),
});

for (const [name, find] of Object.entries({ 'a memo': onceFor(firstBugs), 'gathered data': gathered })) {
  test(`a cap in ${name} is reported for each reader, and for no other rule`, () => {
    const rules = [ruleOf('first', find), ruleOf('other', () => []), ruleOf('second', find)];
    const file = extract('lib/a.ex', 'Bug.here(1)\nBug.here(2)');
    const { findings, failures } = lint(file, { rules, context: { rpcWrappers: [] }, levelOf: () => 'info' });
    assert.equal(findings.length, 2);
    assert.deepEqual(
      failures.map(({ rule, error }) => `${rule.id}: ${error}`),
      ['first: it checks only the first 1 bugs', 'second: it checks only the first 1 bugs'],
    );
  });
}

test('a depth does not hide a later cap that drops findings', () => {
  const rule = ruleOf('deep', (file) => {
    noteDepth('it follows only one call');
    return firstBugs(file);
  });
  const { failures } = lint(extract('lib/a.ex', 'Bug.here(1)\nBug.here(2)'), {
    rules: [rule],
    context: { rpcWrappers: [] },
    levelOf: () => 'info',
  });
  assert.deepEqual(
    failures.map(({ error }) => error),
    ['it checks only the first 1 bugs'],
  );
});

test('the origins of a pid reach their depth, which is no failure, only in a module that can receive a broadcast', () => {
  const clauses = Array.from({ length: 70 }, (_, at) => `defp find(${at}), do: Other.pid_${at}()`).join('\n');
  const capsWith = (handler: string): number => {
    const file = extract('lib/a.ex', `defmodule A do\ndef up?(id), do: Process.alive?(find(id))\n${clauses}\n${handler}\nend`);
    const { failures, depths = [] } = lint(file, { rules: [remoteProcessAlive], context: { rpcWrappers: [] }, levelOf: () => 'info' });
    assert.deepEqual(failures, []);
    return depths.length;
  };
  assert.deepEqual(['', 'def handle_info(_, state), do: {:noreply, state}'].map(capsWith), [0, 1]);
});

test('a time in the state of a server with 25 handlers is followed without a cap', () => {
  const timer = extract(
    'lib/timer.ex',
    `defmodule Timer do
      defstruct [:moved_at, :turn]
      def new, do: %Timer{moved_at: System.system_time(:second)}
      def pass(timer, turn), do: %{timer | turn: turn}
      def late?(timer), do: System.system_time(:second) - timer.moved_at > 30
    end`,
  );
  const handlers = Array.from({ length: 25 }, (_, at) => `def handle_cast(:turn_${at}, timer), do: {:noreply, Timer.pass(timer, ${at})}`);
  const game = extract(
    'lib/game.ex',
    `defmodule Game do
      use GenServer
      def square(at), do: %{moved_at: at}
      def init(_), do: {:ok, Timer.new()}
      def handle_call(:late?, _, timer), do: {:reply, Timer.late?(timer), timer}
      ${handlers.join('\n')}
    end`,
  );
  const context = { rpcWrappers: [], project: parsedProject({ facts: [timer, game] }) };
  const { findings, depths } = lint(timer, { rules: [clockWallElapsedState], context, strict: true, levelOf: () => 'info' });
  assert.deepEqual([findings.length, depths], [1, []]);
});
