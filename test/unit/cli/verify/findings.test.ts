import assert from 'node:assert/strict';
import test from 'node:test';
import { occurrencesOf } from '../../../../cli/src/verify/findings';
import type { RaceFailure } from '../../../../lab/race/result';
import { wordingOf } from '../../../../lab/race/wording';

const at = (line: number) => ({ path: 'lib/shop.ex', line });

test("a race's failure can be silenced at its write, its plug and its former place, as in `race`", () => {
  const failure: RaceFailure = {
    rule: 'race-not-serializable',
    severity: 'error',
    kind: 'state',
    ...wordingOf('Lost update'),
    place: at(1),
    write: at(2),
    nodes: 2,
    calls: { a: 'Shop.pay/1', b: 'Shop.pay/1' },
    steps: [],
    differences: [],
    rank: 0,
  };
  const failures = [failure, { ...failure, conflicts: { bothWrite: [], plug: at(3) } }, { ...failure, formerPlace: at(4) }];
  const occurrences = occurrencesOf({ checks: [{ id: 'pay', kind: 'race', name: 'pay', status: 'failed', failures }] });
  assert.deepEqual(
    occurrences.map(({ formerPlace, declared }) => `${formerPlace?.line} ${declared?.line}`),
    ['2 2', '3 2', '4 2'],
  );
});
