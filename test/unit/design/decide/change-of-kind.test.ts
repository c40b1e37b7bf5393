/** Tests which answers stay when the use case changes. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { withKind } from '../../../../design/decide/change-of-kind';

const cluster = { app: 'shop', runs: ['postgres'], network: 'private', nodes: 5, regions: false, disks: true, platform: 'fly' };
const cart = { ...cluster, kind: 'cart', name: 'baskets', offline: true, survives: false, partition: 'continue', option: 'delta-crdt' };

test('another use case keeps only the answers about the cluster', () => {
  assert.deepEqual(withKind({ ...cart, design: 'Shop', kept: ['conflicts: sets'] }, 'counter'), { ...cluster, kind: 'counter' });
});

test('the same use case, or the first one, keeps everything', () => {
  assert.deepEqual(withKind(cart, 'cart'), cart);
  assert.deepEqual(withKind({ name: 'things', survives: true }, 'cart'), { name: 'things', survives: true, kind: 'cart' });
});

test('a name stays only if it describes the new use case', () => {
  assert.equal(withKind({ ...cart, name: 'page views' }, 'counter').name, 'page views');
  for (const name of ['Shop.Cart', 'wishlists', 'qqq', '?']) assert.equal(withKind({ ...cart, name }, 'inventory').name, undefined, name);
});
