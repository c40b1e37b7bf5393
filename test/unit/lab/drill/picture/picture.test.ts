/** Tests the picture of a drill, using synthetic histories. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { sourceLinks } from '../../../../../cli/src/drill/links';
import { scaleOf, spreadApart } from '../../../../../core/picture/scale';
import type { Row, Scene } from '../../../../../core/picture/types';
import { htmlOf } from '../../../../../lab/drill/picture/document';
import { pictureOf } from '../../../../../lab/drill/picture/picture';
import type { DrillEvent } from '../../../../../lab/history/drill';
import {
  boot,
  leaderLook,
  links,
  look,
  lookWithNames,
  lostGames,
  mnesiaStaysSplit,
  node,
  type Story,
  scenario,
  storyOf,
  twoLeaders,
} from '../../../../support/drill-stories';

const draw = ({ history, result }: Story) => pictureOf(history, result);
const firstScene = (story: Story): Scene => draw(story).scenes[0]!;
const spansOf = (row: Pick<Row, 'spans'> | undefined) =>
  row?.spans.map(({ from, to, kind, label }) => `${from}-${to} ${kind}${label ? ` ${label}` : ''}`);
const rowOf = (scene: Scene, label: string, title: string) =>
  scene.lanes.find((lane) => lane.node === label)?.rows.find((row) => row.title === title);
const sceneWith = (...events: DrillEvent[]) => firstScene(storyOf([scenario(0, 'kill'), ...boot('abc'), ...events, look(9000, {})]));
const blamedOf = ({ summaries }: Scene) =>
  summaries.flatMap(({ title, spans }) => spans.flatMap(({ kind, isBlamed }) => (isBlamed ? [`${title} ${kind}`] : [])));
const job = (label: string) => lookWithNames(label, 'Shop.Job', [':job']);

test('a two-leader failure shows its scenario, with lanes grouped by side of the cut and both leaders', () => {
  const picture = draw(twoLeaders());
  const [failure] = picture.failures;
  const scene = picture.scenes[failure!.scene!]!;
  assert.deepEqual([scene.from, scene.to], [10_000, 25_000]);
  assert.equal(scene.lanes.map((lane) => lane.node).join(''), 'adbce');
  assert.deepEqual(spansOf({ spans: scene.cuts }), ['12000-19000 silent silent: a d | b c e', '19000-23000 closed closed: a d | b c e']);
  assert.deepEqual(spansOf(scene.summaries[0]), ['10000-19200 one', '19200-23600 many 2 at once: a, b', '23600-25000 one']);
  assert.deepEqual(blamedOf(scene), ['leader many']);
  assert.deepEqual(spansOf(rowOf(scene, 'b', 'leader')), ['19200-23600 shares leader, also on a']);
  const before = picture.scenes[failure!.sceneBefore!]!;
  assert.deepEqual(
    before.lanes[0]?.marks.map(({ label }) => label),
    ['+1 h', 'reset'],
  );
  assert.ok(spansOf({ spans: before.lanes[1]!.states })?.includes('7500-10000 frozen frozen'));
});

test('two holders during a cut are shown, and not blamed for the name that is lost later', () => {
  const scene = sceneWith(
    look(2000, { a: job('a') }),
    { at: 2100, type: 'judged', since: 2000, settled: true },
    links(3000, 'closed', 'a', 'bc'),
    look(3100, { b: job('b') }),
    links(5000, 'open'),
    look(5100, { a: {}, b: {} }),
    { at: 9100, type: 'judged', since: 5000, settled: false },
  );
  assert.deepEqual(spansOf(scene.summaries[0]), ['2000-3100 one', '3100-5100 many 2 at once: a, b', '5100-9100 none no holder']);
  assert.deepEqual(blamedOf(scene), [':job none']);
});

test('a scenario is shown from just before its first step, unless the failure came while the cluster formed', () => {
  const step = (at: number): DrillEvent => ({ at, type: 'step', text: 'step' });
  const events = [
    scenario(0, 'kill'),
    step(200),
    ...boot('ab'),
    { at: 4000, type: 'judged', since: 900, settled: true } as const,
    step(4100),
    look(9000, {}),
  ];
  const windows = (at: number) =>
    draw(storyOf(events, [{ at, steps: [{ at: 200, text: 'a boots' }] }])).scenes.map(({ from, to }) => `${from}-${to}`);
  assert.deepEqual(windows(9000), ['3100-9000', '0-3100']);
  assert.deepEqual(windows(1000), ['0-9000']);
});

test("a failure's list of steps ends with the failure itself", () => {
  const shown = (step: { at: number; text: string; node?: string }) =>
    draw(storyOf([scenario(0, 'kill'), ...boot('ab')], [{ steps: [step], details: [':job has no holder'] }])).failures[0]?.steps;
  for (const at of [100, 900])
    assert.deepEqual(shown({ at, text: 'a is killed' }), [
      { at, text: 'a is killed' },
      { at: 900, text: ':job has no holder' },
    ]);
  assert.equal(shown({ at: 900, text: 'Job crashes', node: 'a' })?.length, 1);
});

test('a name whose holder was killed shows no holder until a takeover, even if a registry still lists it', () => {
  const stale = { names: job('a').names };
  const scene = sceneWith(look(2000, { a: job('a'), b: stale }), look(2950, {}), node(3000, 'a', 'killed'), look(5000, { b: job('b') }));
  assert.deepEqual(spansOf(scene.summaries[0]), ['2000-3000 one', '3000-5000 none no holder', '5000-9000 one']);
  assert.deepEqual(scene.lanes[0]?.marks, [{ at: 3000, kind: 'kill', detail: 'killed' }]);
});

test("a frozen node keeps its role, a holder's normal exit leaves no gap, and a process that lost its name is drawn as a twin", () => {
  const frozen = sceneWith(look(2000, { a: leaderLook('a') }), node(3000, 'a', 'frozen'), look(5000, { b: leaderLook('b') }));
  assert.equal(spansOf(frozen.summaries[0])?.at(-1), '5000-9000 many 2 at once: a, b');
  const report = { kind: 'holder-down', pid: 'a/:job', reason: ':normal' } as const;
  const finished = sceneWith(look(2000, { a: job('a') }), { at: 3000, type: 'report', node: 'a', report }, look(3100, { a: {} }));
  assert.deepEqual(spansOf(finished.summaries[0]), ['2000-3100 one']);
  const twin = sceneWith(
    look(2000, { a: job('a') }),
    look(2950, {}),
    look(4000, { a: { ...job('a'), names: job('b').names }, b: job('b') }),
  );
  assert.deepEqual(spansOf(rowOf(twin, 'a', ':job')), ['2000-4000 holds :job', '4000-9000 twin runs on without its name']);
});

test('membership views, observed values, invariants and blocked calls are shown per node', () => {
  const scene = firstScene(mnesiaStaysSplit());
  assert.deepEqual(
    scene.summaries.map((row) => `${row.title}: ${row.spans.at(-1)?.label}`),
    ['stock is never negative: false on a', 'Shop.Sync calls: blocked on a, b', 'Mnesia: nodes disagree', 'observed: nodes disagree'],
  );
  assert.deepEqual(spansOf(rowOf(scene, 'b', 'Mnesia')), ['9100-19000 sees sees b, c']);
});

test('nine nodes, 450 names, 10,000 writes and repetitions make a small picture that keeps every lost and duplicated write', () => {
  const { history, result } = lostGames();
  const picture = draw({ history: { ...history, clusters: Array.from({ length: 5 }, () => ({ ...history.clusters[0]! })) }, result });
  assert.equal(picture.scenes.length, 1);
  const scene = picture.scenes[0]!;
  assert.deepEqual(spansOf(scene.summaries.find(({ title }) => title === 'Shop.Game')), [
    '3500-17000 one',
    '17000-50000 none 50 of 450 without a holder',
  ]);
  const fates = (label: string) =>
    rowOf(scene, label, 'writes')
      ?.spans.filter(({ kind }) => kind !== 'acknowledged')
      .map((span) => span.label);
  assert.deepEqual([...'abcd'].map(fates), [['625 lost'], ['625 indeterminate'], ['1 duplicated'], []]);
  assert.ok(JSON.stringify(picture).length < 10_000);
  assert.ok(htmlOf([picture]).length < 40_000);
});

test('hundreds of alternating states are merged into at most 100 spans that still show the problem', () => {
  const flaps = Array.from({ length: 400 }, (_, index): DrillEvent[] => {
    const at = 2000 + 15 * index;
    const outcome = index % 2 ? 'acknowledged' : 'indeterminate';
    return [
      look(at, { a: index % 2 ? leaderLook('a') : {} }),
      { at, type: 'write', since: at - 1, node: 'a', value: index, outcome },
      { at, type: 'report', node: 'a', report: { kind: 'crash', module: 'Shop.Job', reason: 'boom' } },
    ];
  });
  const scene = sceneWith(...flaps.flat());
  const [lane] = scene.lanes;
  for (const drawn of [lane!.marks, scene.summaries[0]!.spans, ...lane!.rows.map(({ spans }) => spans)])
    assert.ok(drawn.length > 0 && drawn.length <= 100);
  assert.ok(scene.summaries[0]?.spans.some(({ kind }) => kind === 'none'));
  assert.equal(rowOf(scene, 'a', 'writes')?.spans[0]?.detail, '200 indeterminate, 200 acknowledged');
});

test('of many modules, the one that failed is drawn first, and the rest are counted', () => {
  const all = Array.from({ length: 40 }, (_, index) => lookWithNames('a', `Shop.M${index}`, [`:n${index}`]));
  const together = { names: all.flatMap(({ names }) => names), processes: Object.assign({}, ...all.map(({ processes }) => processes)) };
  const names = together.names.filter(({ name }) => name !== ':n31');
  const scene = sceneWith(
    look(2000, { a: together, b: { names: together.names }, c: { names: together.names } }),
    { at: 2100, type: 'judged', since: 2000, settled: true },
    look(2950, {}),
    node(3000, 'b', 'killed'),
    look(3100, { a: { ...together, names }, c: { names } }),
    { at: 9100, type: 'judged', since: 3000, settled: false },
  );
  assert.deepEqual(blamedOf(scene), [':n31 none']);
  assert.equal(scene.summaries[0]?.title, ':n31');
  assert.equal(scene.summaries.length + scene.namesNotDrawn, 40);
});

test('the time axis compresses long waits, and simultaneous markers are spread apart within the chart', () => {
  const scale = scaleOf(sceneWith(node(20_000, 'a', 'killed'), look(50_000, {})), [12_000]);
  assert.deepEqual(scale.skipped.at(-1), { from: 21_500, to: 48_500 });
  assert.deepEqual(
    [0, 20_000, 50_000].map((at) => Math.round(scale.percent(at))),
    [0, 69, 100],
  );
  assert.deepEqual(spreadApart([0, 0, 50, 50, 50, 99, 100], 5), [0, 5, 45, 50, 55, 95, 100]);
});

test('the picture renders for an immediately interrupted drill and for no drills', () => {
  const { history, result } = storyOf([scenario(0, 'cut'), node(0, 'a', 'booting'), links(0, 'silent', 'a', 'b')]);
  const stopped = { why: 'interrupted', message: 'Interrupted.' } as const;
  const html = htmlOf([draw({ history: { ...history, stopped }, result }), draw({ history: { ...history, clusters: [] }, result })]);
  assert.match(html, /Interrupted\./);
  assert.doesNotMatch(html, /NaN|undefined|Infinity/);
  assert.match(htmlOf([]), /No drill ran/);
});

test('a `survived` drill is not shown as passed, and lists what was not watched before its scenarios', () => {
  const { history, result } = storyOf([scenario(0, 'cut'), ...boot('abc')]);
  const scenarios = result.scenarios.map((each) => ({ ...each, status: 'survived' as const }));
  const body = htmlOf([draw({ history, result: { ...result, status: 'survived', scenarios } })]).split('<body>')[1]!;
  assert.doesNotMatch(body, /✓|passed/);
  assert.match(body, /The nodes survived.*Not watched.*Scenarios/s);
});

test('in GitHub or GitLab CI, the picture links to source lines at the commit', () => {
  const cwd = process.cwd();
  const github = { GITHUB_SERVER_URL: 'https://github.example', GITHUB_REPOSITORY: 'acme/shop', GITHUB_SHA: 'abc', GITHUB_WORKSPACE: cwd };
  const gitlab = { CI_PROJECT_URL: 'https://gitlab.example/acme/shop', CI_COMMIT_SHA: 'abc', CI_PROJECT_DIR: cwd };
  const linksIn = (env: Record<string, string>) => sourceLinks({ cwd, env }, `${cwd}/my app`);
  const html = htmlOf([draw(twoLeaders())], linksIn(github));
  assert.match(html, /<a href="https:\/\/github.example\/acme\/shop\/blob\/abc\/my%20app\/lib\/shop\/election.ex#L44">/);
  assert.equal(linksIn(gitlab)({ path: 'a.ex', line: 2 }), 'https://gitlab.example/acme/shop/-/blob/abc/my%20app/a.ex#L2');
  assert.equal(linksIn(github)({ path: '../../outside.ex', line: 2 }), undefined);
  assert.equal(linksIn({})({ path: 'a.ex', line: 2 }), undefined);
});

test('a truncated registry name keeps its key', () => {
  const agent = lookWithNames('a', 'Shop.Agent', ['{Shop.DistributedRegistry, "agent1"}']);
  const html = htmlOf([draw(storyOf([scenario(0, 'kill'), ...boot('abc'), look(5000, { a: agent }), look(9000, {})]))]);
  assert.match(html, />…\w+Registry, (?:"|&quot;|&#34;)agent1(?:"|&quot;|&#34;)\}<\/text>/);
});

test("the picture's verdict counts failures once per rule and line, by severity", () => {
  const picture = draw(twoLeaders());
  const failure = picture.failures[0]!;
  const failures = [failure, { ...failure, scenario: 'freeze' }, { ...failure, rule: 'drill-process-crashes', severity: 'warning' }];
  assert.match(htmlOf([{ ...picture, failures }]), /<strong>1 error and 1 warning in 1 of /);
});

test('a deploy shows the version of each running node, and when the migrations ended', () => {
  const boots = (at: number, version: 'old' | 'new'): DrillEvent => ({ at, type: 'node', node: 'a', state: 'booting', version });
  const sceneAfter = (migrated: DrillEvent) => {
    const events = [scenario(0, 'deploy'), boots(0, 'old'), node(500, 'a', 'up'), migrated, node(3000, 'a', 'stopped'), boots(4000, 'new')];
    const { history, result } = storyOf([...events, node(5000, 'a', 'up')]);
    return firstScene({ history: { ...history, drill: { ...history.drill, from: 'v1' } }, result });
  };
  const scene = sceneAfter({ at: 2000, type: 'migrated' });
  assert.deepEqual(spansOf(rowOf(scene, 'a', 'version')), ['0-3000 old old: v1', '4000-5000 new new: working tree']);
  assert.deepEqual(spansOf(scene.summaries[0]), ['0-2000 old old', '2000-5000 new new: migrated']);
  assert.equal(sceneAfter({ at: 2000, type: 'migrated', error: 'locked' }).summaries[0]?.spans[1]?.detail, 'migration failed: locked');
});

test('a database cut is drawn in the lane of the affected node', () => {
  const states = ['silent', 'closed', 'open'] as const;
  const scene = sceneWith(...states.map((state, index): DrillEvent => ({ at: 2000 * (index + 1), type: 'database', node: 'b', state })));
  assert.deepEqual(spansOf(rowOf(scene, 'b', 'database')), ['2000-4000 silent connections silent', '4000-6000 closed connections closed']);
  assert.deepEqual([rowOf(scene, 'a', 'database'), scene.cuts], [undefined, []]);
});

test('a failed change is drawn for its duration, and a failed read until it succeeds or its node dies', () => {
  const made = (since: number, call: number, error?: string): DrillEvent => ({
    at: since + 100,
    since,
    type: 'calls',
    node: 'a',
    outcomes: [{ call, key: 1, ...(error && { error }) }],
  });
  const events = [made(2000, 0, 'exit'), made(3000, 1, 'exit'), made(4000, 0), made(5000, 1), made(6000, 1, 'exit')];
  const { history, result } = storyOf([scenario(0, 'kill'), ...boot('ab'), ...events, node(7000, 'a', 'killed'), look(9000, {})]);
  const calls = [
    { role: 'change', text: 'add()' },
    { role: 'read', text: 'all()' },
  ] as const;
  const scene = firstScene({ history: { ...history, drill: { ...history.drill, calls } }, result });
  assert.deepEqual(spansOf(rowOf(scene, 'a', 'calls')), [
    '2000-2100 raises add() fails',
    '3000-5000 raises all() fails',
    '6000-7000 raises all() fails',
  ]);
});

test('the reason of an inconclusive drill shows code as code, and markup as text', () => {
  const picture = { ...draw(twoLeaders()), status: 'inconclusive', failures: [], stopped: '`<b>` raised.' } as const;
  assert.match(htmlOf([picture]), /Inconclusive: <code>&lt;b&gt;<\/code> raised\./);
});
