/**
 * Findings with the same cause are merged into one with related locations. Each location keeps its own edits, suppression comment and
 * baseline entry.
 */
import assert from 'node:assert/strict';
import test from 'node:test';
import { oneCause, zones } from '../support/one-cause';
import { directory, netsplit, read, write } from './netsplit';

const rule = 'child-uses-later-sibling';

interface Place {
  range: { start: { line: number } };
  related: Place[];
  suggestions: { edits: object[] }[];
}

async function checkReport(cwd: string, ...flags: string[]) {
  const { findings, summary } = JSON.parse((await netsplit(['check', '--format', 'json', ...flags], { cwd })).stdout);
  const places: Place[][] = findings.map((finding: Place) => [finding, ...finding.related.filter((place) => place.suggestions)]);
  return { findings, summary, places, lines: places.map((all) => all.map(({ range }) => range.start.line)) };
}

test('locations with one cause are merged into one finding, also when cached, and each has its own edit', async (t) => {
  const cwd = directory(t, oneCause);
  for (const _run of ['cold', 'cached']) {
    const { findings, summary, places, lines } = await checkReport(cwd);
    assert.deepEqual([lines, summary.info], [[[7, 8, 9]], 1]);
    assert.match(findings[0].message, / Also in 2 more places\.$/);
    assert.equal(new Set(places[0]?.map(({ suggestions }) => JSON.stringify(suggestions[0]?.edits))).size, 3);
  }
  const { stdout } = await netsplit(['check', '--format', 'pretty', '--verbose'], { cwd });
  assert.match(stdout, /= see: The same cause\.\n +--> lib\/zones\.ex:8:\d+\n[^=]+= suggestion: /);
  const [result, ...more] = JSON.parse((await netsplit(['check', '--format', 'sarif'], { cwd })).stdout).runs[0].results;
  assert.deepEqual([result.relatedLocations.length, more], [3, []]);
});

test('--apply-suggestion edits a related location, and the finding remains until all locations are fixed', async (t) => {
  const cwd = directory(t, oneCause);
  const apply = async (line: number) => {
    assert.equal((await netsplit(['check', '--apply-suggestion', `lib/zones.ex:${line}`], { cwd })).status, 0);
    return (await checkReport(cwd)).lines;
  };
  assert.deepEqual(await apply(8), [[7, 8]]);
  assert.match(read(cwd, 'lib/zones.ex'), /Ledger,\n +\{South/);
  assert.deepEqual(await apply(7), [[7]]);
  assert.deepEqual(await apply(7), []);
});

test('a disable comment suppresses only its own location of a merged finding, and is not reported as unused', async (t) => {
  const disabled = (text: string, name: string) => text.replace(`:${name}},`, `$& # netsplit:disable-for-this-line ${rule} -- known`);
  const cwd = directory(t, { ...oneCause, 'lib/zones.ex': disabled(zones, 'south') });
  assert.deepEqual((await checkReport(cwd)).lines, [[7, 9]]);
  write(cwd, { 'lib/zones.ex': disabled(disabled(zones, 'south'), 'north') });
  const { lines, summary } = await checkReport(cwd);
  assert.deepEqual([lines, summary.suppressed], [[[9]], 2]);
});

test('a baseline records each location of a merged finding, so an added location is reported', async (t) => {
  const cwd = directory(t, oneCause);
  await netsplit(['check', '--write-baseline', 'known.json'], { cwd });
  assert.equal(JSON.parse(read(cwd, 'known.json')).findings.length, 3);
  assert.deepEqual((await checkReport(cwd, '--baseline', 'known.json')).lines, []);
  write(cwd, { 'lib/zones.ex': zones.replace(':west}', ':west},\n      {West, name: :far_west}') });
  assert.deepEqual((await checkReport(cwd, '--baseline', 'known.json')).lines, [[10]]);
});

test('children with global names are separate findings, and are merged only in a single-node project', async (t) => {
  const named = zones.replace(/name: (:\w+)/g, 'name: {:global, $1}').replace(',\n      Ledger', '');
  const { findings } = await checkReport(directory(t, { ...oneCause, 'lib/zones.ex': named }));
  assert.deepEqual(
    findings.map(({ rule, range }: Place & { rule: string }) => `${rule} ${range.start.line}`),
    [7, 8, 9].map((line) => `global-name-already-started ${line}`),
  );
  const alone = directory(t, { ...oneCause, 'lib/zones.ex': named, 'rel/vm.args.eex': '-name zones@127.0.0.1\n' });
  const [merged, ...others] = (await checkReport(alone)).findings;
  assert.deepEqual([others, ...merged.related.map(({ range }: Place) => range.start.line)], [[], 7, 8, 9]);
});

test('a review with a merged finding is the same with and without the cache', async (t) => {
  const cwd = directory(t, oneCause);
  const review = (...flags: string[]) => netsplit(['review', '--evidence', ...flags], { cwd });
  const uncached = await review('--no-cache');
  assert.match(uncached.stdout, /Also in 2 more places/);
  for (const _run of ['cold', 'cached']) assert.deepEqual(await review(), uncached);
});
