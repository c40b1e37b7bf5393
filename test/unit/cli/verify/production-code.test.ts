import assert from 'node:assert/strict';
import test from 'node:test';
import { productionCodeOf } from '../../../../cli/src/verify/production-code';
import { loadParser } from '../../../../core/elixir/parser';

const changes: readonly (readonly [before: string, after: string, isSame: boolean])[] = [
  ['f(1, a: 2)', '\ufeff# Why\r\nf 1, # é\r\n  a:   2\r\n', true],
  ['', '# New', true],
  ['defmodule A do\ndef f, do: 1\nend', 'defmodule A do\n@doc "One"\n@spec f :: 1\ndef f, do: 1\nend', true],
  ['f()', 'f()\nif config_env() == :test, do: g()', true],
  ['f()', 'if Mix.env() in [:dev, :test] do\ng()\nelse\nf()\nend', true],
  ['f()', 'f()\nunless config_env() == :prod do\ng()\nend', true],
  ['case Mix.env() do\n:test -> 1\n_ -> 2\nend', 'case Mix.env() do\n:test -> 3\n_ -> 2\nend', true],
  ['f()', 'f()\nif config_env() != :test, do: g()', false],
  ['f()', 'f()\nif config_env() == :staging, do: g()', false],
  ['f()', 'f()\nif config_env() == :test or x, do: g()', false],
  ['"a # b"', '"a # c"', false],
  ['~w(a b)', '~w(ab)', false],
  ['a + b', 'a - b', false],
  ['f(g(1), 2)', 'f(g(1, 2))', false],
  ['@docs 1', '@docs 2', false],
];

test('comments, layout, documentation and branches for the tests are no change to production', async () => {
  const parser = await loadParser();
  for (const [before, after, isSame] of changes)
    assert.equal(productionCodeOf(before, parser) === productionCodeOf(after, parser), isSame, after);
});
