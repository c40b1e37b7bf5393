/** The progress and the summary of `netsplit race`. */

import assert from 'node:assert/strict';
import test from 'node:test';
import { createTextProgress } from '../../../../cli/src/lab/progress';
import { stepLines } from '../../../../cli/src/lab/steps';
import { functionCoverageLines } from '../../../../cli/src/race/checked';
import { coverageLines } from '../../../../cli/src/race/text';
import { openStatusLine } from '../../../../cli/src/terminal/status-line';
import { coloursFor } from '../../../../cli/src/terminal/text';
import type { Coverage } from '../../../../lab/race/result';
import { saidTo } from '../../../support/audience';

const summaryOf = (...scenarios: { notCompared?: string[]; notes?: string[] }[]) =>
  coverageLines(
    {
      root: '/',
      notes: [],
      checked: { functions: [], writers: { raced: 0, total: 0 } },
      results: scenarios.map((own) => ({ status: 'failed', accepted: [], notes: [], ...own }) as never),
    },
    (file) => file,
  );

test('values that are not compared are named once, the most frequent first', () => {
  const details = 'Another note.';
  assert.deepEqual(
    summaryOf(
      { notCompared: ['a[1].hash', 'users.hash'], notes: [details] },
      { notCompared: ['b[1].hash', 'users.hash'] },
      { notes: [details] },
    ),
    [details, 'Not compared, because they differ from run to run: users.hash, a[1].hash, b[1].hash.'],
  );
  const many = summaryOf(...Array.from({ length: 12 }, (_, index) => ({ notCompared: [`t${index}.token`] })));
  assert.match(many.join('\n'), /^Not compared.* t9\.token and 2 more, which --format json lists\.$/);
});

test('an accepted failure is listed with its scenario, unless the scenario failed anyway', () => {
  const results = ['passed', 'failed'].map((status) => ({
    status,
    accepted: ['raises'],
    notes: [],
    scenario: { name: `it ${status}`, crashes: 'only' },
  }));
  const lines = coverageLines({ notes: [], checked: { functions: [], writers: { raced: 0, total: 0 } }, results } as never, String);
  assert.equal(lines[1], 'Not reported without --accept none: a call can raise (it passed).');
});

test('the summary lists a few locations of unraced writes, and the answer for an assistant lists all', () => {
  const leftOut = Array.from({ length: 40 }, (_, index) => ({
    reason: index === 0 ? ('process' as const) : ('web' as const),
    statements: 1,
    place: { path: 'lib/web.ex', line: index + 1 },
    tables: ['items'],
  }));
  const checked: Coverage = {
    functions: ['Shop.buy/2'],
    writers: { raced: 1, total: 9 },
    writes: { total: 42, raced: 2, leftOut, fixtures: [] },
  };
  const lines = functionCoverageLines(checked, String);
  assert.deepEqual(lines, [
    "Raced 1 of the application's 9 functions that write. The total includes those that only these tests show to write.",
    '42 statements changed rows in the tests: 2 in raced calls, 40 left out, 0 in the tests and their fixtures.',
    'Left out (39), because the web layer uses the Repo directly: lib/web.ex:2, lib/web.ex:3, lib/web.ex:4 and 36 more.',
    'Left out (1), because they run in a GenServer, a Task or a job: lib/web.ex:1.',
  ]);
  const forAssistant = saidTo('assistant', 'race', () => functionCoverageLines(checked, String));
  assert.equal(forAssistant.join('\n').match(/lib\/web\.ex:\d+/g)?.length, 40);
});

test("in a narrow terminal, a failure's source locations move to their own column", () => {
  const steps = ['a', 'b'].map((side) => ({ side, node: side, label: 'UPDATE items', path: 'lib/shop.ex', line: 7 }));
  const within = (width: number) => stepLines({ steps, nodes: 2, calls: {} } as never, coloursFor({}, {}), width);
  assert.deepEqual(within(62), [
    '     node a                        node b',
    '  1  UPDATE items  lib/shop.ex:7',
    '  2                                UPDATE items  lib/shop.ex:7',
  ]);
  for (const width of [61, 20])
    assert.deepEqual(within(width), [
      '     node a         node b',
      '  1  UPDATE items                 lib/shop.ex:7',
      '  2                 UPDATE items  lib/shop.ex:7',
    ]);
});

test('in a log, a long stage repeats its status and elapsed time until the run ends', (t) => {
  let now = 0;
  t.mock.method(performance, 'now', () => now);
  t.mock.timers.enable();
  const pass = (ms: number) => {
    now += ms;
    t.mock.timers.tick(ms);
  };
  const lines: string[] = [];
  const progress = createTextProgress({ note: (text: string) => lines.push(text) } as never, false);
  progress.message('Recording');
  progress.message('A notice.', 'notice');
  pass(15_000);
  progress.status('Recording: 7 tests');
  pass(5000);
  pass(45_000);
  progress.clear();
  pass(60_000);
  assert.deepEqual(lines, ['Recording', 'A notice.', 'Recording (0:15 elapsed)', 'Recording: 7 tests (1:05 elapsed)']);
});

test('the status line ends with the step of a drill, the name of a test, or the runs and failures of a race', (t) => {
  const lines: string[] = [];
  const progress = createTextProgress({ statusLine: { show: (text: string) => lines.push(text), erase() {} } } as never, false);
  t.after(progress.clear);
  const counts = { type: 'progress', finished: 1, total: 3, remainingMs: 0 } as const;
  progress.event({ ...counts, text: 'a boots.' });
  progress.event({ ...counts, test: 'it works.' });
  for (const status of ['passed', 'failed']) progress.event({ type: 'finished', result: { status } });
  progress.event({ ...counts, schedules: 1 });
  assert.deepEqual(lines, ['Scenario 2 of 3, a boots', 'Test 2 of 3, it works.', 'Scenario 2 of 3, 1 run, 1 failed']);
});

test('progress with a time estimate is one updating line on a terminal, periodic in a log, and absent with --no-progress', (t) => {
  let now = 0;
  t.mock.method(performance, 'now', () => now);
  const shown = (isTTY: boolean, isQuiet = false) => {
    const lines: string[] = [];
    const write = (text: string) => lines.push(text);
    const statusLine = openStatusLine({ isTTY, write } as never, {});
    const progress = createTextProgress({ statusLine, note: write } as never, isQuiet);
    for (const [finished, remainingMs] of [300_000, 20_000].entries()) {
      now += 10_000;
      progress.event({ type: 'progress', finished, total: 9, schedules: 4, remainingMs });
    }
    t.after(progress.clear);
    return lines;
  };
  const [first, second] = ['Scenario 1 of 9, about 5 min left, 4 runs', 'Scenario 2 of 9, about 20 s left, 4 runs'];
  assert.deepEqual(shown(true), [`\r\x1b[K${first}`, `\r\x1b[K${second}`]);
  assert.deepEqual(shown(false), [second]);
  assert.deepEqual(shown(true, true), []);
});
