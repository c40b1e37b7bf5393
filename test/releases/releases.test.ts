/** Tests the stored files of every release, and the public names and command lines of the last. */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import test from 'node:test';
import Ajv from 'ajv';
import { netsplit, read } from '../cli/netsplit';
import { check, contractOf, missing, projectOf, releases } from './contract';
import { publicNames } from './offered';

test('every public name of the last release still exists', async (t) => {
  const offered = await publicNames(t);
  const names = Object.fromEntries(Object.entries(offered).map(([kind, list]) => [kind, [...new Set(list)].join(' ')]));
  // Copy this file into `names` when writing the next release's contract.
  writeFileSync('out/test/release-names.json', `${JSON.stringify(names, null, 2)}\n`);
  const [released, ...older] = releases.map((release) => contractOf(release).names).filter((each) => each !== undefined);
  assert.ok(released && older.length === 0, 'Exactly one contract must have `names`.');
  const gone = Object.entries(released).flatMap(([kind, list]) => missing(list, offered[kind] ?? []).map((name) => `${kind}: ${name}`));
  assert.deepEqual(gone, []);
});

for (const release of releases) {
  test(`the command lines of ${release} still work`, { concurrency: availableParallelism() }, async (t) => {
    await Promise.all(
      contractOf(release)
        .calls.filter((call) => !call.needsElixir)
        .map((call) => t.test(`${call.args}${call.note ? ` (${call.note})` : ''}`, (t) => check(t, release, call))),
    );
  });

  test(`the baseline of ${release} matches every finding, however its message is worded today`, async (t) => {
    const cwd = projectOf(t, release);
    // Skip drill entries: one of the contract's `calls` tests them.
    const stored = JSON.parse(read(cwd, 'baseline.json')).findings.filter(({ rule }: { rule: string }) => !rule.startsWith('drill-'));
    assert.notEqual(stored.length, 0);
    await netsplit(['check', '--strict', '--write-baseline', 'today.json'], { cwd });
    const identity = (entry: unknown) => JSON.stringify(entry, ['rule', 'path', 'fingerprint']);
    const today = JSON.parse(read(cwd, 'today.json')).findings.map(identity);
    assert.deepEqual(
      stored.filter((entry: unknown) => !today.includes(identity(entry))),
      [],
    );
    const { stdout } = await netsplit(['check', '--strict', '--baseline', 'baseline.json', '--format', 'json'], { cwd });
    assert.equal(JSON.parse(stdout).summary.inBaseline, stored.length);
  });

  test(`the JSON schema accepts the configurations of ${release}`, () => {
    const json = (file: string) => JSON.parse(readFileSync(file, 'utf8').replace(/^\s*\/\/.*$/gm, ''));
    const ajv = new Ajv({ strict: false });
    for (const name of ['config-every-rule', 'config-keys']) {
      const configuration = json(`test/releases/${release}/${name}.json`);
      assert.ok(ajv.validate(json('client/netsplit.schema.json'), configuration), ajv.errorsText());
    }
  });
}
