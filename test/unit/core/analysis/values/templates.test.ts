import assert from 'node:assert/strict';
import test from 'node:test';
import { emptySources } from '../../../../../core/analysis/sources/project-sources';
import { codeOf } from '../../../../../core/analysis/summaries/project-code';
import { asOperand } from '../../../../../core/analysis/values/templates';
import { createExtractor } from '../../../../../core/elixir/extract';

const extract = await createExtractor();

test('an operand gets parentheses unless it is one term', () => {
  for (const code of ['fee', '@fee', '1.5', '&1.fee', '^fee', 'a.b[:c]', 'Fees.of!(a + b, ")")', 'f.(a)', '(a+b)', '%A.B{c: 1}', '"a + b"'])
    assert.equal(asOperand(code), code);
  for (const code of ['a+b', 'a - b', '-a', 'a||0', 'a|>f()', 'a..b', '(a)+(b)', '(a)or(b)', 'f("(")+g(")")', 'f a', 'if(a) do 1 end'])
    assert.equal(asOperand(code), `(${code})`);
});

test('a search of the project skips comments and documentation', () => {
  const search = (text: string) => {
    const code = codeOf(emptySources(extract).with(new Map([['lib/a.ex', text]])));
    return [code.mentions('Horde'), code.filesWith([/Hord\w/]).length > 0];
  };
  for (const text of ['# Horde', 'f() # "Horde"', '@doc "Horde"', '@moduledoc ~S"""\nHorde\n"""'])
    assert.deepEqual(search(text), [false, false], text);
  for (const text of ['# Horde\nHorde', 'f("#", Horde)', 'f(?#, Horde)', '"#{Horde}"', 'f(~r/#/, Horde)', '@name "Horde"'])
    assert.deepEqual(search(text), [true, true], text);
});
