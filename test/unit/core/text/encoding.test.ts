import assert from 'node:assert/strict';
import { test } from 'node:test';
import fc from 'fast-check';
import { decodeText, encodeText } from '../../../../core/text/encoding';

const text = 'name: "café 😀"\r\nreplicas: 3\n';
const bytesByEncoding = {
  'utf-8': Buffer.from(text),
  'utf-8-bom': Buffer.from(`\uFEFF${text}`),
  'utf-16le': Buffer.from(text, 'utf16le'),
  'utf-16le-bom': Buffer.from(`\uFEFF${text}`, 'utf16le'),
  'utf-16be': Buffer.from(text, 'utf16le').swap16(),
  'utf-16be-bom': Buffer.from(`\uFEFF${text}`, 'utf16le').swap16(),
};

test('UTF-8 and UTF-16 are decoded, with and without a byte order mark', () => {
  for (const [encoding, bytes] of Object.entries(bytesByEncoding)) assert.deepEqual(decodeText(bytes), { text, encoding });
  assert.deepEqual(decodeText(Buffer.alloc(0)), { text: '', encoding: 'utf-8' });
});

test('other encodings and binary data are rejected with a reason', () => {
  for (const [bytes, reason] of [
    [Buffer.from('a\nb\n# café\nc\n', 'latin1'), 'not UTF-8 (invalid byte on line 3)'],
    [Buffer.from([0xff, 0xfe, 0, 0, 0x61, 0, 0, 0]), 'UTF-32, not UTF-8 or UTF-16'],
    [bytesByEncoding['utf-16le-bom'].subarray(0, -1), 'not valid UTF-16'],
    [bytesByEncoding['utf-16be-bom'].subarray(0, -1), 'not valid UTF-16'],
    [Buffer.from('text\0with a NUL.'), 'binary'],
    [Buffer.from([0x61, 0, 1, 0, 2, 0, 0x62, 0]), 'binary'],
  ] as const)
    assert.deepEqual(decodeText(bytes), { reason });
});

test('decoding and then encoding returns the same bytes', () => {
  const pieces = fc.constantFrom([0xff, 0xfe], [0xfe, 0xff], [0xef, 0xbb, 0xbf], [0x61, 0], [0, 0x61], [0x61], [0xc3, 0xa9], [0x3d, 0xd8]);
  const property = fc.property(fc.array(pieces, { maxLength: 6 }), (parts) => {
    const bytes = Buffer.from(parts.flat());
    const decoded = decodeText(bytes);
    if ('text' in decoded) assert.deepEqual(Buffer.from(encodeText(decoded.text, decoded.encoding)), bytes);
  });
  fc.assert(property, { seed: 1, numRuns: 3000 });
});
