/** The `steps` of a drill file, on real nodes. */
import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import test from 'node:test';
import type { DrillResult } from '../../lab/drill/result';
import { shop } from '../support/drill-projects';
import { temporaryDirectory } from '../support/lab';
import { netsplit } from '../support/race';

const script = readFileSync('test/lab/drill/steps.drill.exs', 'utf8');
const lineOf = (text: string): number => script.split('\n').findIndex((line) => line.includes(text)) + 1;
const root = temporaryDirectory();
mkdirSync(path.join(root, 'lib'));
for (const [file, text] of Object.entries({
  ...shop(['votes'], 'Shop.Votes'),
  'links.drill.exs': readFileSync('test/lab/drill/links.drill.exs', 'utf8'),
  'steps.drill.exs': `\uFEFF${script.replaceAll('\n', '\r\n')}`,
}))
  writeFileSync(path.join(root, file), text);

test('`steps` scripts run every kind of fault, report failures at their line, and are inconclusive if they check nothing', async () => {
  const { status, stdout, stderr } = await netsplit(root, [
    'drill',
    'steps.drill.exs',
    '--offline',
    '--format',
    'json',
    '--history',
    'h.json',
  ]);
  const { drills } = JSON.parse(stdout);
  const [faults, winners, raises, hangs, idle] = drills;
  assert.deepEqual(
    drills.map((drill: DrillResult) => drill.scenarios.map((each) => `${each.scenario} ${each.status}`).join()),
    ['steps passed', 'steps failed', 'steps failed', 'steps inconclusive', 'steps inconclusive'],
    stderr + JSON.stringify(faults.failures),
  );
  assert.equal(faults.acceptUnavailable, 'the minority refuses');

  const [overlap, assertion] = winners.failures;
  assert.deepEqual(
    [overlap.rule, assertion.rule, assertion.line],
    ['drill-invariant-broken', 'drill-assertion-fails', lineOf('[user | claims]')],
  );
  assert.match(assertion.details.join('\n'), /left: 2\nright: 1\nuser = %\{by: #PID<on a>, .*\nclaims = \[:ok, :ok\]/);
  assert.equal(assertion.steps.at(-1).text, '&1.claim() returns :ok');
  assert.match(raises.failures[0].message, /"flag" is false on node a/);
  assert.equal(raises.failures[1].line, lineOf('task = '));
  assert.match(raises.failures[1].message, /after node b is killed: .* on node a fails: \(RuntimeError\) no quorum/);
  assert.match(hangs.scenarios[0].reason, /did not end within their limit of 1 s/);
  assert.match(idle.scenarios[0].reason, /`Votes\.leader\(\) == node\(\)` runs on no node/);

  const history = readFileSync(path.join(root, 'h.json'), 'utf8');
  assert.equal(JSON.parse(history).version, 6);
  assert.doesNotMatch(history + stdout, /hunter2xyzzy/);
  const rendered = await netsplit(root, ['drill', '--render', 'h.json', '--format', 'json']);
  assert.deepEqual([rendered.status, JSON.parse(rendered.stdout).drills], [status, drills]);
});

test('a script silences one link, fills links and empties a disk', async () => {
  const { stdout, stderr } = await netsplit(root, ['drill', 'links.drill.exs', '--offline', '--format', 'json', '--history', 'links.json']);
  const { drills } = JSON.parse(stdout);
  const [faults, majorities] = drills;
  assert.equal(faults.scenarios[0].status, 'passed', stderr + JSON.stringify(faults));
  assert.match(majorities.failures[0].message, /while a peer is silent: "leader" is true on nodes a and b/);
  assert.equal(majorities.failures[0].steps.at(-1).text, 'the link between a and b goes silent');

  const outputs = ['--format', 'json', '--html', 'links.html', '--output-file', 'pretty:links.txt'];
  const rendered = await netsplit(root, ['drill', '--render', 'links.json', ...outputs]);
  assert.match(readFileSync(path.join(root, 'links.txt'), 'utf8'), /^ {2}line \d+, on a: .+ returned /m);
  assert.deepEqual(JSON.parse(rendered.stdout).drills, drills);
  assert.match(readFileSync(path.join(root, 'links.html'), 'utf8'), /closed: c \| a b; silent: a–b/);
});

test('an unknown node or function is refused with its line', async () => {
  for (const [step, expected] of [
    ['cut [:a], [:b, :z]', /bad\.drill\.exs:6: unknown node :z\. The nodes of this drill are :a and :b\./],
    ['on :a, Shop.Votes.clam()', /bad\.drill\.exs:6: .*Shop\.Votes\.clam\/0, which is undefined/],
  ] as const) {
    writeFileSync(path.join(root, 'bad.drill.exs'), `version 4\ndrill "bad" do\nnodes 2\nsteps do\nheal()\n${step}\nend\nend\n`);
    const { status, stderr } = await netsplit(root, ['drill', 'bad.drill.exs']);
    assert.equal(status, 2);
    assert.match(stderr, expected);
  }
});
