import assert from 'node:assert/strict';
import test from 'node:test';
import { URI } from 'vscode-uri';
import { folderOf, pathWithin, placeIn } from '../../../../core/workspace/places';
import { normalizedPathOf, uriOf } from '../../../../server/src/protocol/uris';

test('folderOf stops at the root of a disk, network share or URI authority', () => {
  const above = (place: string): readonly string[] => {
    const folder = folderOf(place);
    return folder === undefined ? [] : [folder, ...above(folder)];
  };
  assert.deepEqual(above('/home/ann/a.ex'), ['/home/ann', '/home', '/']);
  assert.deepEqual(above('c:/shop/a.ex'), ['c:/shop', 'c:/']);
  assert.deepEqual(above('//server/share/shop/a.ex'), ['//server/share/shop', '//server/share/']);
  assert.deepEqual(above('vscode-vfs://github/ann/a.ex'), ['vscode-vfs://github/ann', 'vscode-vfs://github/']);
});

test('pathWithin matches whole path segments, not prefixes', () => {
  for (const top of ['/', 'c:/', '/home/ann', 'vscode-vfs://github/ann']) {
    assert.equal(pathWithin(top, placeIn(top, 'lib/a.ex')), 'lib/a.ex');
    assert.equal(pathWithin(top, top), '');
  }
  assert.equal(pathWithin('/home/ann', '/home/anna/a.ex'), undefined);
});

test('different spellings of a URI normalise to one path', () => {
  const places: Readonly<Record<string, string>> = {
    'file:///home/ann/%C3%A4%20b%25.ex': '/home/ann/ä b%.ex',
    'file:///C%3A/shop/': 'c:/shop',
    'file:///c:/shop': 'c:/shop',
    'file://server/share/a.ex': '//server/share/a.ex',
    'vscode-vfs://github/ann/a.ex': 'vscode-vfs://github/ann/a.ex',
    'file:///': '/',
  };
  for (const [uri, place] of Object.entries(places)) {
    assert.equal(normalizedPathOf(URI.parse(uri)), place);
    assert.equal(normalizedPathOf(uriOf(place)), place);
  }
});
