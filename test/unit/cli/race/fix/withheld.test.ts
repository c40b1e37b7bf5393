/** What the report says of an edit that ends a race, but is not applied. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { type FixAttempt, unprovenFixSections } from '../../../../../cli/src/race/fix/text';
import type { WithheldEdit } from '../../../../../lab/race/proof/edit';

const edit = { title: 'Lock the row', caveats: [], files: [{ path: 'lib/shop.ex', before: 'get()\n', after: 'get_locked()\n' }] };

function reportsOf(...reasons: readonly WithheldEdit['because'][]): readonly string[] {
  const attempts = reasons.map(
    (because, at): FixAttempt => ({
      chosen: { name: `finding ${at}`, finding: { failure: { rule: 'race-not-serializable' } } } as FixAttempt['chosen'],
      fix: {
        status: 'unproven',
        tried: [{ title: edit.title, reason: 'Why.' }],
        withheld: { edit, because, reason: 'Why.', path: 'lib/shop.ex', line: 1 },
      },
    }),
  );
  return unprovenFixSections(attempts, (path) => path).map((section) => JSON.stringify(section));
}

test('an edit that is not recommended gets its reason, and no diff', () => {
  for (const report of reportsOf('harm', 'handled-failure', 'test')) {
    assert.match(report, /is not recommended.*Not applied: Lock the row.*Not recommended: Why\./);
    assert.doesNotMatch(report, /get_locked|as shown/);
  }
});

test('an edit that was not fully run has its diff once, also after a finding for which it is not recommended', () => {
  const [, first = '', second = ''] = reportsOf('harm', 'not-run', 'not-run');
  assert.match(first, /needs your review.*\+get_locked\(\).*Not fully run: Why\./);
  assert.match(second, /as shown for finding 1/);
});
