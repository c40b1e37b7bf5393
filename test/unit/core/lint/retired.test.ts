import assert from 'node:assert/strict';
import test from 'node:test';
import { retiredRules } from '../../../../core/lint/retired';
import { rules } from '../../../../core/rules/index';

test('a retired rule id is not reused, and the rules that its reason mentions exist', () => {
  const ids = rules.map(({ id }) => id);
  for (const { id, reason, mergedInto } of retiredRules) {
    assert.ok(!ids.includes(id), id);
    const named = [...reason.matchAll(/`([a-z]+(?:-[a-z]+)+)`/g)].map(([, name]) => name!);
    for (const name of named) assert.ok(ids.includes(name), name);
    if (mergedInto) assert.ok(named.includes(mergedInto), id);
  }
});
