import assert from 'node:assert/strict';
import test from 'node:test';
import { namesAnyOf } from '../../../../lab/race/own-code';
import type { Scenario } from '../../../../lab/race/scenario';

test("a race names a macro's module in its code, but not in a comment or as the prefix of other aliases", () => {
  const names = (text: string) => {
    const call = { kind: 'source', text: 'Visits.add()' } as const;
    return namesAnyOf({ id: 'a', name: 'a', a: call, b: call, prelude: { text } } as Scenario, new Set(['ShopWeb']));
  };
  assert.equal(names('defmodule Visits do\n  use ShopWeb, :counter\nend'), true);
  assert.equal(names('def key(id), do: {"visit:#{id}", ShopWeb.next()}'), true);
  assert.equal(names('# as ShopWeb does\nalias Shop.Visits'), false);
  assert.equal(names('alias ShopWeb.{Visits, Pages}'), false);
});
