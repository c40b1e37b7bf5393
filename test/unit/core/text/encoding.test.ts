import assert from 'node:assert/strict';
import { test } from 'node:test';
import { decodeFile, decodeText } from '../../../../core/text/encoding';

const text = 'name: "café 😀 \uFFFD"\r\nreplicas: 3\n';
const marked = `\uFEFF${text}`;
const utf16 = Buffer.from(marked, 'utf16le');
const latin1 = Buffer.from('a\nb\n# café\nc\n', 'latin1');
const invalid = { reason: 'not UTF-8 (invalid byte on line 3)' };

test('a byte order mark chooses the encoding, and is not part of the text', () => {
  assert.deepEqual(decodeText(Buffer.from(text)), { text });
  assert.deepEqual(decodeText(Buffer.from(marked)), { text, bom: 'utf-8' });
  assert.deepEqual(decodeText(utf16), { text, bom: 'utf-16le' });
  assert.deepEqual(decodeText(Buffer.from(utf16).swap16()), { text, bom: 'utf-16be' });
  assert.deepEqual(decodeText(Buffer.from(`\uFEFF${marked}`)), { text: marked, bom: 'utf-8' });
  assert.deepEqual(decodeText(Buffer.alloc(0)), { text: '' });
});

test('other encodings and binary data are refused with a reason', () => {
  assert.deepEqual(decodeText(latin1), invalid);
  assert.deepEqual(decodeText(Buffer.from('\uFEFFa\nb', 'utf16le').subarray(0, -1)), {
    reason: 'not valid UTF-16 (invalid byte on line 2)',
  });
  for (const bytes of [utf16.subarray(2), Buffer.from([0xff, 0xfe, 0, 0, 0x61, 0, 0, 0]), Buffer.from('text\0with a NUL.')])
    assert.deepEqual(decodeText(bytes), { reason: 'binary, UTF-32, or UTF-16 without a byte order mark' });
});

test('Elixir source must be UTF-8', () => {
  for (const path of ['lib/a.ex', 'mix.exs', 'a.livemd']) {
    assert.deepEqual(decodeFile(path, Buffer.from(marked)), { text, bom: 'utf-8' });
    assert.deepEqual(decodeFile(path, utf16), { reason: 'not UTF-8, which Elixir requires' });
    assert.deepEqual(decodeFile(path, latin1), invalid);
  }
});

test("Netsplit's own files may be UTF-16, but must be valid", () => {
  for (const path of ['.netsplit.json', 'test/netsplit/a.race.exs', 'test/netsplit/a.drill.exs']) {
    assert.deepEqual(decodeFile(path, utf16), { text, bom: 'utf-16le' });
    assert.deepEqual(decodeFile(path, latin1), invalid);
  }
});

test('other files are read despite invalid bytes', () => {
  for (const path of ['Dockerfile', '.gitignore', 'mix.lock', 'rel/vm.args.eex'])
    assert.deepEqual(decodeFile(path, latin1), { text: 'a\nb\n# caf\uFFFD\nc\n' });
});
