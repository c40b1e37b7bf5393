/** Follows docs/contributing/libraries.md in a copy of the repository. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import test from 'node:test';
import { rangeOf, startEditor, uriOf } from '../lsp/editor';
import { stdioOf } from '../lsp/transports';
import { directory, fixture, netsplit, read } from './netsplit';

test('one new file makes a library known to the rules, the review and the hover', async (t) => {
  const copy = directory(t, {});
  for (const part of 'cli client core design docs doctor host lab scripts server snippets test/corpus test/elixir/code test/generated test/sql test/proofs .gitignore biome.json package.json tsconfig.json'.split(
    ' ',
  ))
    cpSync(part, path.join(copy, part), { recursive: true });
  symlinkSync(path.resolve('node_modules'), path.join(copy, 'node_modules'), 'junction');
  cpSync('test/fixtures/new-library/acme.ts', path.join(copy, 'core/libraries/acme.ts'));
  // This file must override an entry of `others.ts`, although it sorts after it.
  writeFileSync(
    path.join(copy, 'core/libraries/zeta.ts'),
    'export const packages = { rafted_value: { cluster: true } };\nexport const parts = [];\n',
  );
  for (const script of ['generate', 'build']) execFileSync(process.execPath, ['scripts/run.mjs', `scripts/${script}.ts`], { cwd: copy });

  const cwd = fixture(t, '../new-library/app');
  const run = { cwd, bundle: path.join(copy, 'dist/cli.js') };
  const check = ['check', '--strict', '--no-cache', '--format', 'jsonl'];
  assert.equal((await netsplit(check, { cwd })).stdout, '');
  const findings = (await netsplit(check, run)).stdout
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));
  assert.deepEqual(findings.map((finding) => `${finding.path} ${finding.rule}`).sort(), [
    'lib/bus.ex pubsub-message-unhandled',
    'lib/everywhere.ex global-name-already-started',
    'lib/far.ex rpc-in-loop',
    'lib/far.ex rpc-infinite-timeout',
    'lib/names.ex register-result-ignored',
    'lib/names.ex remote-process-alive',
    'lib/plan.ex cache-cleared-on-one-node',
    'lib/pools.ex quorum-forgets-self',
    'lib/shelf.ex clock-monotonic-shared',
    'lib/shelf.ex kv-get-then-put',
  ]);

  const { stdout: review } = await netsplit(['review', '--evidence'], run);
  assert.match(
    review,
    /Acme names.*:leader.*younger process.*Acme singletons.*Shop\.Single.*Remote calls.*Shop\.Far.*Local caches.*:plans/s,
  );
  assert.match(review, /### Acme pools\n[^#]*:carts.*### Acme pools with a quorum\n[^#]*:tills/s);
  assert.match((await netsplit(['review', '--evidence'], { cwd })).stdout, /`rafted_value`.*not part of this review/);
  assert.match(review, /Allows a holder on each side: Acme names.*`rafted_value`/s);
  assert.match(review, /### Acme locks\n[^#]*One vote is enough/);
  assert.doesNotMatch(review, /not part of this review/);

  const why = async (line: number) => (await netsplit(['check', '--why', `lib/pools.ex:${line}`], run)).stdout;
  assert.match(await why(5), /Hover: .*Also runs it/s);
  assert.match(await why(6), /Hover: .*Stops its children/s);
  mkdirSync(path.join(cwd, 'config'));
  writeFileSync(path.join(cwd, 'config/config.exs'), 'import Config\nconfig :acme, strategy: Acme.Quorum\n');
  assert.match(await why(5), /Hover: .*Stops its children/s);

  const editor = await startEditor(t, stdioOf(path.join(copy, 'dist/server.js')));
  for (const [file, part] of Object.entries({ 'lib/names.ex': 'find', 'lib/application.ex': 'Solo', 'lib/single.ex': ':via' })) {
    const [uri, text] = [uriOf(cwd, file), read(cwd, file)];
    await editor.open(uri, text);
    assert.match(JSON.stringify(await editor.hover(uri, rangeOf(text, part).start)), /The younger process is stopped/, part);
  }
});
