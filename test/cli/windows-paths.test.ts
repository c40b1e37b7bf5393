/** Tests the handling of Windows paths, as far as it does not need Windows. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { expandPathPattern } from '../../cli/src/options/path-patterns';
import { recordedPathOf } from '../../core/workspace/baseline';
import { directory } from './netsplit';

test('a pattern expands to the paths as they are spelled on disk', (t) => {
  const cwd = directory(t, { 'lib/a.ex': '', 'lib/a.exs': '', 'lib/.b.ex': '', 'lib/shop/c.ex': '' });
  assert.deepEqual(expandPathPattern('lib\\*.ex', cwd), ['lib/a.ex']);
  assert.deepEqual(expandPathPattern('LIB\\**\\?.EX', cwd), ['lib/a.ex', 'lib/shop/c.ex']);
  assert.deepEqual(expandPathPattern('.\\LIB\\Shop', cwd), ['lib/shop']);
  assert.deepEqual(expandPathPattern('lib\\*.erl', cwd), ['lib\\*.erl']);
});

test('a baseline ignores the letter case of Windows paths only', () => {
  const entries = new Map([['0', { rule: 'rpc-in-loop', path: 'lib/Shop.ex', fingerprint: '0' }]]);
  assert.equal(recordedPathOf({ file: 'C:/App/baseline.json', entries }, 'c:/app/LIB/shop.ex'), 'lib/Shop.ex');
  assert.equal(recordedPathOf({ file: '/app/baseline.json', entries }, '/app/LIB/shop.ex'), 'LIB/shop.ex');
});
