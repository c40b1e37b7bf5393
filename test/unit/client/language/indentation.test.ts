/** Tests the patterns by which VS Code indents Elixir. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { closesBlock, opensBlock, opensClause } from '../../../../client/src/language/indentation';

test('only code opens a block or a clause', () => {
  const opened = (line: string) => (opensBlock.test(line) ? 'block' : opensClause.test(line) ? 'clause' : 'nothing');
  for (const [expected, lines] of Object.entries({
    block: ['test "#1" do', 'if a do # why', 'if ok?("a") do', 'else', 'map(a, fn', 'map(a, fn {b, c} ->', 'spawn(fn ->'],
    clause: ['?" ->', '?# ->', '{:ok, fname} ->', 'any?(a, fn b -> b end) ->'],
    nothing: ['# to do', 'a # b ->', 'undo', ':do', 'a.after', '"to do', 'a -> b', 'fn a -> a end'],
  }))
    for (const line of lines) assert.equal(opened(line), expected, line);
});

test('keywords close a block, and names, keys and comments do not', () => {
  for (const line of ['  end', 'end)', 'else', 'rescue', 'catch', 'after']) assert.match(line, closesBlock);
  for (const line of ['endpoint', 'end_at', 'after?', 'else: 1', '# end']) assert.doesNotMatch(line, closesBlock);
});
