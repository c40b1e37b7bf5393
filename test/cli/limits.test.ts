/** Input past a limit, and output that does not fit on the disk. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import test from 'node:test';
import { bundle, cleanSource, directory, mix, netsplit } from './netsplit';

const skip = !existsSync('/dev/full');
const shell = (script: string, cwd: string) =>
  spawnSync('sh', ['-c', script, process.execPath, bundle], { cwd, encoding: 'utf8', timeout: 120_000 });
const keys = (count: number) => Array.from({ length: count }, (_, index) => `"key${index}": 1`);

test('endless standard input is read only to the limit', { skip }, (t) => {
  const { stderr } = shell('yes | "$0" "$1" check --no-cache --stdin-filename a.ex -', directory(t, { 'mix.exs': mix }));
  assert.match(stderr, /a\.ex: not linted: larger than 2 MiB/);
});

test('a failed or partial write to stdout exits with 2', { skip }, (t) => {
  const cwd = directory(t, { 'mix.exs': mix, 'lib/a.ex': cleanSource });
  for (const script of ['"$0" "$1" check --no-cache --format sarif > /dev/full', 'ulimit -f 1; "$0" "$1" rules --format json > out']) {
    const { status, stderr } = shell(script, cwd);
    assert.equal(status, 2, stderr);
    assert.match(stderr, /^netsplit: the output cannot be written \(E/m);
    assert.doesNotMatch(stderr, /^ +at /m);
  }
});

const indented = (depth: number, end: string) => Array.from({ length: depth }, (_, at) => `${' '.repeat(at)}a:${end}`).join('');

for (const [what, name, text, message] of [
  ['too many keys', 'a.json', `{${keys(100_000).join()}}`, /a\.json:1:\d+: More than 20000 keys/],
  ['too many keys in YAML', 'a.yaml', keys(100_000).join('\n'), /a\.yaml:20001:\d+: More than 20000 keys/],
  ['too many brackets', 'a.json', '['.repeat(100_000), /a\.json:1:101: The file is nested more than 100 levels/],
  ['brackets that close nothing', 'a.json', '[},'.repeat(6000), /a\.json:1:301: The file is nested more than 100 levels/],
  ['deep lists in YAML', 'a.yaml', `${'- '.repeat(3000)}x`, /a\.yaml:1:201: The file is nested more than 100 levels/],
  ['deep keys in YAML', 'a.yaml', `${'? '.repeat(3000)}x`, /a\.yaml:1:201: The file is nested more than 100 levels/],
  ['deep indentation', 'a.yaml', indented(1500, '\n'), /a\.yaml:101:\d+: The file is nested more than 100 levels/],
  ['deep indentation after lone CRs', 'a.yaml', indented(1500, '\r'), /a\.yaml:\d+:\d+: The file is nested more than 100 levels/],
  ['an unknown key of the greatest depth', 'a.yaml', indented(100, '\n'), /a\.yaml:1:1: a: There is no answer with this name/],
  ['many errors', 'a.json', `{"kind": "lock", ${keys(2000).join()}}`, /^(?:.*\n){51}… and \d+ more\.\n$/],
  ['a code fence', 'a.json', '```json\n{}\n```\n', /a\.json:1:1: This is a Markdown code fence/],
  ['a code fence after prose', 'a.yaml', 'Here it is\n\n```yaml\nkind: lock\n```\n', /a\.yaml:3:1: This is a Markdown code fence/],
] as const)
  test(`answers with ${what} are refused`, async (t) => {
    const { status, stderr } = await netsplit(['decide', '--answers', name], { cwd: directory(t, { [name]: text }) });
    assert.equal(status, 2);
    assert.match(stderr, message);
  });

test('a configuration wrapped in a Markdown code fence gets a specific error', async (t) => {
  const { stderr } = await netsplit(['check'], { cwd: directory(t, { '.netsplit.json': '```json\n{}\n```\n', 'a.ex': cleanSource }) });
  assert.match(stderr, /\.netsplit\.json:1:1.*Markdown code fence/);
});
