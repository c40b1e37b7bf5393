/** Tests which pasted text counts as an Elixir module. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { startsWithModule } from '../../../../client/src/language/module-start';

test('a module is recognised behind comments and blank lines', () => {
  for (const before of ['', '\n', '# lib/a.ex\n', '# One\r\n\r\n  # Two\r\n  '])
    assert.ok(startsWithModule(`${before}defmodule MyApp.A do\nend\n`), before);
});

test('a note that quotes a module is not one', () => {
  for (const text of [
    '',
    '# defmodule A do',
    '# Notes\n\n```elixir\ndefmodule A do\nend\n```',
    'See:\ndefmodule A do',
    'defmodule is a macro',
  ])
    assert.equal(startsWithModule(text), false, text);
});
