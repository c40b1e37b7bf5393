/** The files that `netsplit drill` writes on real nodes: the history, the picture and the drill file. */
import assert from 'node:assert/strict';
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import test from 'node:test';
import { temporaryDirectory } from '../support/lab';
import { netsplit } from '../support/race';

const root = temporaryDirectory();
cpSync('test/fixtures/cli/drill', root, { recursive: true });
const read = (file: string) => readFileSync(path.join(root, file), 'utf8');

/** Presses Ctrl-C as soon as an event contains `text`. */
async function interrupted(text: string, args: readonly string[]) {
  let isSent = false;
  const { status, stdout, stderr } = await netsplit(root, ['drill', '--format', 'events', ...args], {
    onOutput(output, child) {
      if (!isSent && output.includes(text)) isSent = child.kill('SIGINT');
    },
  });
  const events = stdout
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));
  return { status, stderr, events, report: events.at(-1) };
}

test('Ctrl-C still writes --history and --html, --render reproduces the report, and the saved drill runs', async () => {
  const flags = ['--nodes', '2', '--scenario', 'boot,cut', '--setup', 'text = "a\n#{1}" # kept\n:ok = Ledger.Book.add(text)'];
  const checks = ['--observe', 'Enum.filter(Ledger.Book.entries(), &(&1 == text))', '--at-most-one', '"#{node()}" =~ "a@"'];
  const first = await interrupted('is cut off', [...flags, ...checks, '--history', 'h.json', '--html', 'h.html', '--save']);
  assert.deepEqual([first.status, first.report.stopped], [2, 'interrupted'], first.stderr);
  const types = new Set(first.events.map(({ type }) => type));
  assert.deepEqual([...types], ['message', 'planned', 'started', 'progress', 'result', 'finished', 'report']);
  const results = first.events.filter(({ type }) => type === 'result');
  assert.deepEqual(
    results.map(({ text }) => text),
    ['boot passed (preliminary)'],
  );
  assert.equal(first.report.drills[0].scenarios[0].status, 'passed');
  assert.match(read('h.html'), /<\/html>\n$/);

  const rendered = await netsplit(root, ['drill', '--render', 'h.json', '--format', 'json']);
  assert.deepEqual([rendered.status, JSON.parse(rendered.stdout).drills], [2, first.report.drills]);

  const file = /saved (\S+\.drill\.exs)/.exec(first.stderr)?.[1] ?? '';
  // A drill file in UTF-16 with CR line endings must be readable too.
  writeFileSync(path.join(root, file), `\uFEFF${read(file).replaceAll('\n', '\r')}`, 'utf16le');
  const again = await netsplit(root, ['drill', '--scenario', 'boot', '--format', 'json', '--history', 'again.json']);
  const [{ path: ran, nodes, status }] = JSON.parse(again.stdout).drills;
  assert.deepEqual([again.status, ran, nodes, status], [0, file, 2, 'passed'], again.stderr);
  const expectedIn = (history: string) =>
    JSON.parse(read(history)).drills[0].clusters[0].events.find(({ type }: { type: string }) => type === 'expected').observed.text;
  assert.deepEqual(['h.json', 'again.json'].map(expectedIn), ['["a\\n1"]', '["a\\n1"]']);
});

test('Ctrl-C before any result leaves the files of an earlier run alone', async () => {
  const files = ['old.json', 'old.html', 'old.sarif'];
  // Each flag may replace an empty file.
  for (const file of files) writeFileSync(path.join(root, file), '');
  const outputs = ['--history', 'old.json', '--html', 'old.html', '--output-file', 'sarif:old.sarif'];
  const { status, stderr, report } = await interrupted('"started"', ['--nodes', '2', '--setup', 'Process.sleep(:infinity)', ...outputs]);
  assert.deepEqual([status, report.stopped], [2, 'interrupted'], stderr);
  assert.deepEqual(files.map(read), ['', '', '']);
  assert.match(stderr, /no output file was written/);
});
