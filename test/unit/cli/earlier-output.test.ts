/** Which reports without a checksum `--output-file` replaces. */
import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import test from 'node:test';
import { isReport } from '../../../cli/src/files/earlier-output';

const folder = 'test/fixtures/reports-0.8.0';
const reportIn = (name: string) => readFileSync(`${folder}/${name}`, 'utf8').replaceAll('\r\n', '\n').trim();

test('a report of 0.8.0 is replaced, unless it has a note between any two lines', () => {
  for (const name of readdirSync(folder)) {
    assert.ok(isReport(reportIn(name)), name);
    const lines = reportIn(name).split('\n');
    for (const note of ['Ask Ana.', '\nAsk Ana.\n', '\n  Ask Ana.\n', '\n- `lib/a.ex`: ask Ana.\n'])
      for (let at = 0; at <= lines.length; at++)
        assert.ok(!isReport(lines.toSpliced(at, 0, note).join('\n').trim()), `${name}:${at} ${note}`);
  }
});

test('a note after the summary of check, or in a column of its own, is kept', () => {
  for (const name of ['check.txt', 'check.md']) assert.ok(!isReport(`${reportIn(name)} Ask Ana.`), name);
  assert.ok(!isReport(reportIn('check.md').replace(/^\| warning .*/m, '$& Ask Ana. |')));
});
