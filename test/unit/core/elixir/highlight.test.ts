/** Tests the built-in Elixir highlighter, which is used when no Elixir grammar is installed. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import test from 'node:test';
import * as fc from 'fast-check';
import { createHighlighter } from '../../../../core/elixir/highlight';

const highlight = await createHighlighter();

/** The text with each highlight as `kind‹text›`. */
function marked(text: string): string {
  return highlight(text).reduceRight(
    (all, { start, end, kind }) => `${all.slice(0, start)}${kind}‹${all.slice(start, end)}›${all.slice(end)}`,
    text,
  );
}

const cases = {
  'a module': 'keyword‹defmodule› module‹A.B› keyword‹do›\n  keyword‹use› module‹GenServer›\nkeyword‹end›',
  'a definition without parentheses': 'keyword‹def› function‹leader?›, atom‹do: true›',
  'a guard':
    'keyword‹defp› function‹f›(variable‹x›) keyword‹when› variable‹x› keyword‹not› keyword‹in› [number‹1›, number‹?a›], atom‹do: nil›',
  'a function with the name of a macro': 'keyword‹def› function‹use›(variable‹x›), atom‹do: ›number‹1.0›',
  'remote calls': 'module‹:rpc›.function‹call›(module‹Node›.function‹self›, module‹__MODULE__›, atom‹:f›)',
  'a field and a call on a variable': '{variable‹state›.variable‹end›, variable‹mod›.function‹run›()}',
  'a pipeline': 'variable‹x› |> function‹length› |> module‹A›.function‹b›()',
  attributes: 'attribute‹@limit› number‹5› + attribute‹@base›',
  documentation: 'attribute‹@doc› comment‹"""\nif # end\n"""›',
  interpolation: 'string‹"a\\n do ›keyword‹#{›function‹f›(variable‹b›)keyword‹}›string‹ # c"›',
  'sigils and quoted atoms': `[string‹~r/end/i›, string‹'c'›, atom‹:"a b"›]`,
  'reserved words in a comment': 'keyword‹fn› -> comment‹# do it in the end›\n  atom‹:end›\nkeyword‹end›',
  'the blocks of try':
    'keyword‹try› keyword‹do›\n number‹1›\nkeyword‹rescue›\n variable‹_› -> number‹2›\nkeyword‹after›\n number‹3›\nkeyword‹end›',
  'unfinished code':
    'keyword‹defmodule› module‹A› keyword‹do›\n keyword‹def› function‹h›(variable‹x›) keyword‹do›\n  keyword‹if› variable‹x› keyword‹do›',
};

for (const [name, expected] of Object.entries(cases)) {
  test(`highlights of ${name}`, () =>
    assert.equal(marked(expected.replace(/(?:atom|attribute|comment|function|keyword|module|number|string|variable)‹|›/g, '')), expected));
}

test('highlights are sorted, disjoint and within the text, whatever is typed', async () => {
  const source = readFileSync('examples/inventory/lib/inventory/leader.ex', 'utf8');
  const typed = fc.constantFrom('"', '"""', '#{', '~r/', '(', ' end ', '@', '🙂', '\r\n', '\0');
  const property = fc.property(fc.nat(source.length), fc.nat(200), typed, (at, removed, inserted) => {
    const text = source.slice(0, at) + inserted + source.slice(at + removed);
    let last = 0;
    for (const { start, end } of highlight(text)) {
      assert.ok(last <= start && start < end && end <= text.length);
      last = end;
    }
  });
  await fc.assert(property, { seed: 1, numRuns: 100 });
});

test('a very deep tree is highlighted to its end', () => {
  assert.equal(highlight(`x${' |> f()'.repeat(20_000)}`).length, 20_001);
  assert.deepEqual(highlight(''), []);
});
