import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import test from 'node:test';
import { createExtractor } from '../../../../core/elixir/extract';
import { compareVersions } from '../../../../core/libraries/versions';
import { unknownFunctions } from '../../../../core/rules/library/analysis/exports';
import { parsedProject } from '../../../support/project';

const extract = await createExtractor();

/** Returns the unknown functions that `text` calls, each with the versions checked. With `lock`, the project has that mix.lock. */
function unknownFunctionsIn(text: string, lock?: string): readonly string[] {
  const file = extract('lib/shop.ex', text);
  const project = lock === undefined ? undefined : parsedProject({ root: '/shop', texts: new Map([['mix.lock', lock]]), facts: [file] });
  const found = unknownFunctions(file, { rpcWrappers: [], ...(project && { project }) });
  return found.map(({ module, name, arity, versions }) => `${module}.${name}/${arity} ${versions.join(' ')}`);
}

const lockFileWith = (name: string, version: string): string => `%{"${name}": {:hex, :${name}, "${version}", "", [:mix], [], "hexpm", ""}}`;

test('exports.tsv is sorted, well-formed and free of duplicates', () => {
  const [header, ...rows] = readFileSync('core/libraries/exports.tsv', 'utf8').trimEnd().split('\n');
  assert.equal(header, 'library\tversion\tmodule\tfunction\tarity');
  assert.equal(new Set(rows).size, rows.length);
  assert.deepEqual(rows, [...rows].sort(new Intl.Collator('en', { numeric: true }).compare));
  for (const row of rows) assert.match(row, /^[a-z_]+\t\d+(?:\.\d+)*\t(?::[a-z_]+|[A-Z]\w*(?:\.[A-Z]\w*)*)\t[^\t]+\t\d+$/);
  const versions = new Map<string, Set<string>>();
  for (const row of rows) {
    const [library = '', version = ''] = row.split('\t');
    versions.set(library, (versions.get(library) ?? new Set()).add(version));
  }
  assert.deepEqual([...(versions.get('ra') ?? [])].sort(compareVersions), ['2.2', '2.14', '3.1']);
});

test('without a project, a function that exists in any known version is accepted', () => {
  assert.deepEqual(unknownFunctionsIn(':ra.restart_server(id)\n:ra.consistent_aux(id, query, 5_000)\n:ra.get_leader(id)'), [
    ':ra.get_leader/1 2.2 2.14 3.1',
  ]);
});

test('functions are checked against the version in mix.lock', () => {
  const text = ':ra.restart_server(id)\n:ra.key_metrics(id)\n:ra.consistent_aux(id, query, 5_000)';
  assert.deepEqual(unknownFunctionsIn(text, lockFileWith('ra', '2.2.0')), [':ra.key_metrics/1 2.2', ':ra.consistent_aux/3 2.2']);
  assert.deepEqual(unknownFunctionsIn(text, lockFileWith('ra', '2.14.3')), [':ra.consistent_aux/3 2.14']);
  assert.deepEqual(unknownFunctionsIn(text, lockFileWith('ra', '3.1.10')), [':ra.restart_server/1 3.1']);
});

test('between two listed versions only a misspelling or a known mistake is reported', () => {
  const text = ':ra.restart_server(id)\n:ra.key_metrics(id)\n:ra.consistent_aux(id, query, 5_000)\n:ra.voters(id)\n:ra.get_leader(id)';
  assert.deepEqual(unknownFunctionsIn(':ra.membres(id)', lockFileWith('ra', '2.8.0')), [':ra.membres/1 2.2 2.14']);
  assert.deepEqual(unknownFunctionsIn(text, lockFileWith('ra', '2.8.0')), [':ra.get_leader/1 2.2 2.14']);
  assert.deepEqual(unknownFunctionsIn(text, lockFileWith('ra', '2.17.2')), [':ra.get_leader/1 2.14 3.1']);
});

test('nothing is reported for an unknown major version, or a library that is not a dependency', () => {
  assert.deepEqual(unknownFunctionsIn(':ra.get_leader(id)', lockFileWith('ra', '1.1.9')), []);
  assert.deepEqual(unknownFunctionsIn(':ra.get_leader(id)', lockFileWith('ra', '4.0.0')), []);
  assert.deepEqual(unknownFunctionsIn('Horde.Cluster.join_hordes(a, b)', lockFileWith('horde', '0.4.0')), []);
  assert.deepEqual(unknownFunctionsIn(':ra.get_leader(id)', lockFileWith('jason', '1.4.0')), []);
});

test('a module name shared by several packages is checked only if the library is a dependency', () => {
  assert.deepEqual(unknownFunctionsIn('HashRing.find_node(ring, key)'), []);
  assert.deepEqual(unknownFunctionsIn('HashRing.find_node(ring, key)', lockFileWith('libring', '1.7.0')), ['HashRing.find_node/2 1.7.0']);
});

test('unknown functions are found through aliases, pipes, captures and apply', () => {
  const text = `
    alias Horde.Registry, as: Names

    def a(r), do: r |> Names.lookup_all(:a)
    def b(nodes), do: Enum.each(nodes, &:global.whereis/1)
    def c(id), do: apply(:ra, :leader, [id])
    def d(id), do: :ra.members(id)`;
  assert.deepEqual(unknownFunctionsIn(text), [
    'Horde.Registry.lookup_all/2 0.10.0',
    ':global.whereis/1 25 27 29',
    ':ra.leader/1 2.2 2.14 3.1',
  ]);
});
