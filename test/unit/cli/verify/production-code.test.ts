import assert from 'node:assert/strict';
import test from 'node:test';
import { productionCodeOf } from '../../../../cli/src/verify/production-code';
import { loadParser } from '../../../../core/elixir/parser';

const inModule = (body: string, head = ''): string => `defmodule A do\n${head}\ndef f(x) do\n${body}\nend\nend`;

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
  ['f()', 'f()\nif config_env() == :qa, do: g()', false],
  ['f()', 'f()\nif :test == Mix.env(), do: g()', true],
  ['f()', 'f()\nif Mix.env() == :test and x, do: g()', true],
  ['f()', 'f()\nif Mix.env() == :prod and x, do: g()', false],
  ['f()', 'f()\nMix.env() == :test && g()', true],
  ['f()', 'f()\nMix.env() == :test || g()', false],
  ['f(Mix.env() == :test and x)', 'f(Mix.env() == :prod or x)', false],
  ['if x, do: f()', 'if x and Mix.env() != :test, do: f()', true],
  ['if x, do: f()', 'if x and Mix.env() == :test, do: f()', false],
  ['x and :a', 'x and :b', false],
  ['x |> f()\nh()', 'cond do\nMix.env() == :test -> g()\ntrue -> x |> f()\nh()\nend', true],
  ['x |> f()', 'if Mix.env() == :test, do: g(), else: x |> f()', true],
  ['f()', 'cond do\nMix.env() == :test -> f()\nx -> g()\ntrue -> f()\nend', false],
  ['cond do\nx -> f()\nend', 'cond do\nMix.env() == :test -> g()\nx -> f()\nend', true],
  ['cond do\nf() -> 1\nend', 'cond do\ng() -> 1\nend', false],
  [inModule('x'), inModule('if @env == :test, do: g()\nx', '@env Mix.env()'), true],
  [inModule('x'), inModule('if @env == :test, do: g()\nx', '@env :test'), false],
  [inModule('x'), inModule('if @slow, do: g()\nx', '@slow Mix.env() == :test'), true],
  [inModule('x'), inModule('x', '@env Mix.env()\ndef f(_) when @env == :test, do: 1'), true],
  [inModule('g(@lock)', '@lock Mix.env() == :test'), inModule('g(@lock)', '@lock Mix.env() != :test'), false],
  [
    inModule('g(Mix.env())', 'defp g(:test), do: 1\ndefp g(_), do: 2'),
    inModule('g(Mix.env())', 'defp g(:test), do: 3\ndefp g(_), do: 2'),
    true,
  ],
  [inModule('if g(), do: x', 'def g do\na()\n:ok\nend'), inModule('x', 'def g do\na()\n:ok\nend'), false],
  [inModule('g() && x', 'def g do\na()\n:ok\nend'), inModule('x', 'def g do\na()\n:ok\nend'), false],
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
