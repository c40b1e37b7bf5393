import assert from 'node:assert/strict';
import test from 'node:test';
import { applyEdits } from '../../../../core/text/positions';
import { configurationEdits } from '../../../../core/workspace/configuration-edit';

test('turning a rule off keeps the comments and the layout of a configuration', () => {
  const fresh = '{\n  "rules": {\n    "a": "off"\n  }\n}\n';
  for (const [before, after] of [
    ['', fresh],
    ['{}\n', fresh],
    ['{\n  "rules": {}\n}\n', fresh],
    ['{ "cluster": true }', '{ "rules": { "a": "off" }, "cluster": true }'],
    ['{ "$schema": "s", "cluster": true }', '{ "$schema": "s", "rules": { "a": "off" }, "cluster": true }'],
    ['{\n  "rules": {\n    // "a": "info",\n  },\n}', '{\n  "rules": {\n    "a": "off"\n    // "a": "info",\n  },\n}'],
    [
      '{\r\n\t"rules": { // Ours.\r\n\t\t"b": "off" // Why.\r\n\t}\r\n}',
      '{\r\n\t"rules": { // Ours.\r\n\t\t"a": "off",\r\n\t\t"b": "off" // Why.\r\n\t}\r\n}',
    ],
    [
      '{"overrides":[{"rules":{"a":"info","b":"info"}}],"rules":{"a":/* Why. */"error"}}',
      '{"overrides":[{"rules":{"a":"off","b":"info"}}],"rules":{"a":/* Why. */"off"}}',
    ],
  ] as const)
    assert.equal(applyEdits(before, configurationEdits(before, { disable: ['a'] }) ?? []), after);
});

test('a broken configuration is not edited', () => {
  for (const text of ['{ "rules": {', '[]', '{ "rules": [] }']) assert.equal(configurationEdits(text, { disable: ['a'] }), undefined);
});

test('several rules are disabled in one edit, also in a new file', () => {
  for (const text of ['', '{}', '{ "rules": { "b": "error" } }'])
    assert.deepEqual(JSON.parse(applyEdits(text, configurationEdits(text, { disable: ['a', 'b'] }) ?? [])), {
      rules: { a: 'off', b: 'off' },
    });
});
