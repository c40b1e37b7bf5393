/** The findings of `check` that `netsplit drill` names as possible causes of a failure. */
import assert from 'node:assert/strict';
import path from 'node:path';
import test from 'node:test';
import { possibleCauseRules } from '../../cli/src/drill/explaining-rules';
import { findCauseCandidates, possibleCausesOf } from '../../cli/src/drill/possible-causes';
import { labRules } from '../../core/lint/lab-rules';
import { rules } from '../../core/rules/index';
import { directory, fixture, mix, netsplit, read } from './netsplit';

async function candidatesIn(root: string) {
  const notes: string[] = [];
  return { notes, found: await findCauseCandidates(root, undefined, { cwd: root, note: (text: string) => notes.push(text) } as never) };
}

test('possibleCauseRules has an entry for every drill rule, and lists only existing lint rules', () => {
  assert.deepEqual(
    Object.keys(possibleCauseRules),
    labRules.map(({ id }) => id).filter((id) => id.startsWith('drill-')),
    'Give each rule of a drill a row in cli/src/drill/explaining-rules.ts, in the order of core/lint/lab-rules.ts.',
  );
  const known = new Set(rules.map(({ id }) => id));
  const named = Object.values(possibleCauseRules).flat();
  assert.deepEqual(
    named.filter((id) => !known.has(id)),
    [],
  );
});

test('a possible cause is in the report, the JSON and the picture of a saved history', async (t) => {
  const cwd = path.join(fixture(t, 'drill'), 'lib');
  const args = ['drill', '--render', '../history-1.json', '--output-file', 'json:out.json', '--html', 'out.html'];
  const { stdout } = await netsplit(args, { cwd });
  const [, line] = /^ {2}Possible cause: ledger\/book\.ex:(\d+) \(global-singleton-no-takeover\): \w/m.exec(stdout) ?? assert.fail(stdout);
  assert.match(read(cwd, 'ledger/book.ex').split('\n')[Number(line) - 1] ?? '', /already_started|:ignore/);
  assert.ok(stdout.includes(`\n\`netsplit check --apply-suggestion ledger/book.ex:${line}\` edits the possible cause.`), stdout);
  const [{ drill, related }] = JSON.parse(read(cwd, 'out.json')).findings;
  assert.deepEqual([drill.possibleCauses[0].path, drill.possibleCauses[0].line], ['ledger/book.ex', Number(line)]);
  assert.match(related.at(-1).message, /^Possible cause \(global-singleton-no-takeover\)/);
  assert.deepEqual(read(cwd, 'out.html').match(/Possible cause.+?\.ex:\d+/g), [`Possible cause:</strong> lib/ledger/book.ex:${line}`]);
});

test('two leaders in examples/election are traced to the election, which is in another module', async () => {
  const { found } = await candidatesIn(path.resolve('examples/election'));
  const causes = possibleCausesOf({ rule: 'drill-invariant-broken', place: { path: 'lib/election.ex', line: 14 } }, found);
  assert.deepEqual(
    causes.map(({ rule, place }) => `${rule} ${place.path}:${place.line}`),
    ['election-without-quorum lib/election/leader.ex:54'],
  );
  assert.equal(causes[0]?.hasEdit, true);
});

test('possible causes are limited to two findings of a related rule in the failing module', () => {
  const finding = (line: number, from: number, rule = 'rpc-infinite-timeout') => ({
    ...{ rule, message: '', place: { path: 'lib/a.ex', line } },
    module: { from, to: from + 9 },
  });
  const all = [finding(2, 1), finding(12, 11, 'clock-wall-lease'), finding(13, 11), finding(14, 11), finding(15, 11)];
  const linesAt = (file: string, line: number) =>
    possibleCausesOf({ rule: 'drill-deadlock', place: { path: file, line } }, all).map(({ place }) => place.line);
  assert.deepEqual([linesAt('lib/a.ex', 5), linesAt('lib/a.ex', 19), linesAt('lib/b.ex', 5)], [[2], [13, 14], []]);
});

test('a boot that crashes is traced to the finding on its line, and one that hangs to a missing timeout', async (t) => {
  const prices = `defmodule Prices do
  use GenServer
  def init(_), do: {:ok, Enum.flat_map(Node.list(), &copy/1)}
  defp copy(peer) do
    rows = :rpc.call(peer, Prices, :all, [])
    for {item, price} <- rows, do: {item, price}
  end
end
`;
  const { found } = await candidatesIn(directory(t, { 'mix.exs': mix, 'lib/prices.ex': prices }));
  const causesAt = (line: number, hang: { isHang?: true } = {}) =>
    possibleCausesOf({ rule: 'drill-boot-fails', place: { path: 'lib/prices.ex', line }, ...hang }, found).map(({ rule }) => rule);
  assert.deepEqual([causesAt(6), causesAt(3), causesAt(5, { isHang: true })], [['rpc-badrpc-unhandled'], [], ['rpc-infinite-timeout']]);
});

test('a project that cannot be linted gives a note and no causes', async (t) => {
  const { found, notes } = await candidatesIn(directory(t, { 'mix.exs': '', 'lib/a.ex': '', 'lib/.netsplit.json': '{' }));
  assert.deepEqual(found, []);
  assert.match(notes.join(), /^could not lint the project for possible causes: /);
});
