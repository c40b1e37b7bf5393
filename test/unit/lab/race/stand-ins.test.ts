import assert from 'node:assert/strict';
import test from 'node:test';
import { setSecretValues } from '../../../../core/text/mask-values';
import { withStandIns } from '../../../../lab/race/stand-ins';

function lastLineWith(secrets: readonly string[], line: string) {
  setSecretValues(secrets);
  return withStandIns(`version 2\n\n${line}`)?.split('\n').at(-1);
}

test('a stand-in keeps the length and the alphabet, and does not depend on the value', () => {
  for (const [first, second] of [
    ['7c1d9e55aa0b4f27', 'Zq8+lmN0pQr5tUv='],
    ['ffff0000ffff0000', 'AAAAbbbb11112/z='],
  ] as const)
    assert.equal(
      lastLineWith([second, first], `f("${first}", "${second}", "${first}", "made-up")`),
      'f("facade0facade0f1", "standin2xxxxxxx=", "facade0facade0f1", "made-up")',
    );
});

test('it replaces a secret in SQL, in a URL and in a binary column', () => {
  const secret = "it's a p@ss\\word";
  const line = `E'it''s a p@ss\\\\word' ${encodeURIComponent(secret)} \\x${Buffer.from(secret).toString('hex')}`;
  assert.equal(lastLineWith([secret], line), `E'standin1xxxxxxxx' standin1xxxxxxxx \\x${Buffer.from('standin1xxxxxxxx').toString('hex')}`);
});

test('there is no file if a secret is escaped in another way', () => {
  assert.equal(lastLineWith(['correct&horse7battery'], 'correct\\u0026horse7battery'), undefined);
  assert.equal(lastLineWith(['correct&horse7battery'], 'correct horse'), 'correct horse');
});

test('short secrets get different stand-ins, and words that contain them stay', () => {
  assert.equal(
    lastLineWith(['a81Kq2', 'b92Lr3', 'sunshine'], `Sunshine.f(:sunshine, "a81Kq2", "key b92Lr3", 'sunshine', "xa81Kq2")`),
    `Sunshine.f(:sunshine, "stand1", "key stand2", 'standin3', "xa81Kq2")`,
  );
});
