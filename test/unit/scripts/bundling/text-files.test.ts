/** Sources with CRLF build the same product. */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import test from 'node:test';
import esbuild from 'esbuild';
import { commonjsOptions, universalOptions } from '../../../../scripts/bundling/options';
import { copyWithLf } from '../../../../scripts/bundling/text-files';
import { directory, read } from '../../../cli/netsplit';

test('a bundle embeds the same text from CRLF as from LF', async (t) => {
  const names = ['a.ex', 'a.exs', 'a.css', 'a.tsv'];
  const entry = names.map((name, index) => `export { default as text${index} } from './${name}';`).join('\n');
  for (const options of [commonjsOptions, universalOptions]) {
    const bundled = async (text: string): Promise<string> => {
      const absWorkingDir = directory(t, { 'entry.js': entry, ...Object.fromEntries(names.map((name) => [name, text])) });
      return (await esbuild.build({ ...options, absWorkingDir, entryPoints: ['entry.js'], write: false })).outputFiles[0]!.text;
    };
    assert.equal(await bundled('one\r\n\r\ntwo\r\n'), await bundled('one\n\ntwo\n'));
  }
});

test('a package gets scripts with LF, and pictures unchanged', (t) => {
  const root = directory(t, { 'from/priv/guard.sh': 'set -e\r\nexit\r\n' });
  const icon = readFileSync('client/media/icon.png');
  writeFileSync(path.join(root, 'from/icon.png'), icon);
  copyWithLf(path.join(root, 'from'), path.join(root, 'to'));
  assert.equal(read(root, 'to/priv/guard.sh'), 'set -e\nexit\n');
  assert.deepEqual(readFileSync(path.join(root, 'to/icon.png')), icon);
});
