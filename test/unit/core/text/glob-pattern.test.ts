/** The globs of `.netsplit.json`. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { compileGlob } from '../../../../core/text/glob-pattern';

const cases: readonly (readonly [glob: string, matched: string, unmatched: string])[] = [
  ['lib/**/@(till|x).ex', 'lib/x.ex lib/a/b/till.ex', 'lib/tiller.ex test/x.ex'],
  ['lib/(a|b).ex', 'lib/a.ex lib/b.ex', 'lib/ab.ex'],
  ['lib/a?(b).ex', 'lib/a.ex lib/ab.ex', 'lib/abb.ex'],
  ['lib/a(b)?.ex', 'lib/a.ex lib/ab.ex', 'lib/abb.ex'],
  ['lib/a*(b|c).ex', 'lib/a.ex lib/abcb.ex', 'lib/ad.ex'],
  ['lib/v+([0-9])', 'lib/v12/a.ex', 'lib/v/a.ex lib/v1a/a.ex'],
  ['lib/v[[:digit:]]+', 'lib/v12/a.ex', 'lib/va/a.ex'],
  ['lib/!(core)', 'lib/web/a.ex lib/a.ex', 'lib/core/a.ex lib/core_web/a.ex'],
  ['**/!(*_test).exs', 'mix.exs test/helper.exs', 'test/a_test.exs'],
  ['**/a/**/b/**/**/c/**', 'a/b/c/x.ex x/a/y/b/z/c/.d/e.ex', 'a/c/b/x.ex'],
  ['lib/[^a-c]?.ex', 'lib/da.ex', 'lib/ba.ex lib/d/.ex'],
  ['lib/[!a].ex', 'lib/b.ex', 'lib/a.ex'],
  ['{lib/{a,b/**},mix.exs}', 'lib/a/x.ex lib/b/x.ex mix.exs', 'lib/c/x.ex'],
  ['lib/v{1..3}', 'lib/v2/a.ex', 'lib/v4/a.ex'],
  ['**.exs', 'mix.exs config/a.exs', 'lib/a.ex'],
  ['lib/(old)/[id]/a+{b', 'lib/(old)/[id]/a+{b/x.ex', 'lib/(old)/x.ex'],
];

for (const [glob, matched, unmatched] of cases) {
  test(glob, () => assert.deepEqual(`${matched} ${unmatched}`.split(' ').filter(compileGlob(glob)), matched.split(' ')));
}

test('globs that would make a regular expression backtrack exponentially still terminate', () => {
  const path = `${'a'.repeat(60)}${'/a'.repeat(40)}`;
  for (const start of ['*a'.repeat(40), '**/a/'.repeat(30), '{a,a}'.repeat(60), `${'+('.repeat(20)}a|aa${')'.repeat(20)}`])
    assert.equal(compileGlob(`${start}b`)(path), false, start);
});
