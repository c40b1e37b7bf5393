/** The bytecode that the build writes for `netsplit check`. */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import test from 'node:test';
import { writeBytecode } from '../../cli/src/process/bytecode';
import { asProcess, directory } from './netsplit';

// A run would hide it if V8 refused it: it would only be slower.
test('V8 accepts the bytecode of the build', async () => {
  const { stderr } = await asProcess(['check', '--help'], { cwd: '.', env: { NODE_DEBUG: 'netsplit' } });
  assert.match(stderr, /loaded as bytecode: .+check\.js$/m);
});

test('the source runs where the bytecode is missing, cut off, or that of another source of the same length', async (t) => {
  const printing = (word: string): string => `console.log('${word}')`;
  const cwd = directory(t, { 'cli.js': readFileSync('dist/cli.js'), 'check.js': printing('old') });
  const printed = async (): Promise<string> => (await asProcess(['check'], { cwd, bundle: path.join(cwd, 'cli.js') })).stdout;
  assert.equal(await printed(), 'old\n');
  const bytecode = writeBytecode(path.join(cwd, 'check.js'));
  writeFileSync(path.join(cwd, 'check.js'), printing('new'));
  assert.equal(await printed(), 'new\n');
  writeBytecode(path.join(cwd, 'check.js'));
  writeFileSync(bytecode, readFileSync(bytecode).subarray(0, -20));
  assert.equal(await printed(), 'new\n');
});
