/** Tests that a lost update is fixed with the store's versioned read and write, and that only the store's code makes that a complete fix. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { resultsOfSuggestions } from '../../../../support/suggestions';
import { findingsOf, mixFile } from '../../../../support/variations';
import { agentStore, counter, serverStore, tableStore } from '../../../../support/versioned-stores';

function firstEditWith(store: string, caller = counter) {
  const path = 'lib/seats.ex';
  const project = { ...mixFile(), 'lib/store.ex': store, [path]: caller };
  const [finding] = findingsOf('kv-get-then-put', project);
  assert.ok(finding, 'the lost update is not reported');
  return { class: finding.suggestions?.()[0]?.class, text: resultsOfSuggestions(finding, { path, project }, caller)[0]?.files[path] ?? '' };
}

const linesOf = (text: string): readonly string[] => text.split('\n').flatMap((line) => line.trim() || []);

for (const [name, store, expected, lines] of [
  [
    'an Agent',
    agentStore,
    'fix',
    [
      '{:ok, left, version} = Store.get_with_version(show)',
      'case Store.put_if_version(show, left - 1, version) do',
      '{:error, :version_mismatch} -> take(show)',
    ],
  ],
  [
    'a GenServer',
    serverStore,
    'fix',
    ['{version, left} = Store.checkout(show)', 'case Store.commit(show, version, left - 1) do', '{:stale, _} -> take(show)'],
  ],
  [
    'a table',
    tableStore,
    'template',
    [
      '{:ok, left, version} = Store.get_with_version(show)',
      'case Store.put_if_version(show, left - 1, version) do',
      '{:error, :version_mismatch} -> take(show)',
    ],
  ],
] as const) {
  test(`the versioned pair of ${name} gives a ${expected}, with the store's own results`, () => {
    const edit = firstEditWith(store);
    assert.deepEqual(linesOf(edit.text).slice(3, 6), lines);
    assert.equal(edit.class, expected);
  });
}

test('a read inside the write is moved before it, and a taken name is not reused', () => {
  const caller = counter.replace(/take\(show\) do.*?- 1\)/s, 'take(show, version) do\n    Store.put(show, Store.get(show) - version)');
  assert.deepEqual(linesOf(firstEditWith(agentStore, caller).text).slice(3, 5), [
    '{:ok, current, version2} = Store.get_with_version(show)',
    'case Store.put_if_version(show, current - version, version2) do',
  ]);
});

for (const [fault, from, to] of [
  ['does not compare the version', '{_, ^version} ->', '{_, _} ->'],
  ['compares the version with the value', '{_, ^version} ->', '{^version, _} ->'],
  ['keeps the version', '{value, version + 1}', '{value, version}'],
  ['compares in one request and writes in another', 'case Map.get(state, key, {0, 0}) do', 'case entry(key) do'],
  ['assumes another version for a missing key', 'Map.get(state, key, {0, 0})', 'Map.get(state, key, {0, 1})'],
  ['writes in another process', 'Agent.get_and_update(__MODULE__', 'Agent.get_and_update(Depot.Archive'],
  ['answers a conflict like a success', '{{:error, :version_mismatch}, state}', '{:ok, state}'],
  ['writes on a conflict too', '{{:error, :version_mismatch}, state}', '{:error, Map.put(state, key, {value, 0})}'],
  ['omits an effect of the plain write', 'def put(key, value) do', 'def put(key, value) do\n    Depot.Audit.note(key)'],
  ['omits a limit of the plain write', '{value, n + 1}', '{max(value, 0), n + 1}'],
] as const) {
  test(`a versioned write that ${fault} gives only a template`, () => {
    assert.ok(agentStore.includes(from));
    const edit = firstEditWith(agentStore.replace(from, to));
    assert.match(edit.text, /put_if_version/);
    assert.equal(edit.class, 'template');
  });
}

test('a private versioned write is not called', () => {
  assert.doesNotMatch(firstEditWith(agentStore.replace('def put_if_version', 'defp put_if_version')).text, /put_if_version/);
});
