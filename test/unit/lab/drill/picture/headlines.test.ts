/** A drill's picture must show the failure in its headline in red, on the right nodes and at the right time. */
import assert from 'node:assert/strict';
import test from 'node:test';
import type { Row, Span } from '../../../../../core/picture/types';
import { judge } from '../../../../../lab/drill/judge/judge';
import { pictureOf } from '../../../../../lab/drill/picture/picture';
import type { DrillHistory } from '../../../../../lab/history/drill';
import { ruleByProblemKind } from '../../../../../lab/oracles/drill/causes';
import { examine } from '../../../../../lab/oracles/drill/index';
import { judgeMixedVersions } from '../../../../../lab/oracles/drill/mixed-versions';
import { defaultModelConfig, deployOf, failureCases } from '../../../../support/drill-headlines';
import { historyOf, processOf } from '../../../../support/drill-model';

/** Returns each failure with the spans that are red in its scene at the time of the failure. */
function failuresWithRedSpans(history: DrillHistory) {
  const result = judge(history);
  const { failures, scenes } = pictureOf(history, result);
  return result.failures.map(({ rule, message, at }, index) => {
    const { lanes, summaries } = scenes[failures[index]!.scene!]!;
    const isRed = ({ from, to, kind, isBlamed }: Span) =>
      (isBlamed || kind === 'broken' || kind === 'failing') && from <= at + 1 && at - 1 <= to;
    const redIn = (where: string, rows: readonly Row[]) =>
      rows.flatMap(({ title, spans }) => spans.filter(isRed).map(({ label }) => `${where}: ${title}: ${label}`));
    const inLanes = lanes.flatMap(({ node, states, rows }) => redIn(node, [{ title: 'state', spans: states }, ...rows]));
    return { rule, message, red: [...inLanes, ...redIn('cluster', summaries)] };
  });
}

for (const kind of Object.keys(ruleByProblemKind) as (keyof typeof ruleByProblemKind)[]) {
  test(`the picture shows ${kind}`, () => {
    const headline = failureCases[kind];
    assert.ok(headline, 'Plant this kind in test/support/drill-headlines.ts.');
    const history = headline.history();
    const sightings = history.deploy
      ? judgeMixedVersions(history, history.clusters[0]!).clashes
      : examine(history, history.clusters[0]!).sightings;
    assert.ok(sightings.some(({ problem }) => problem.kind === kind));
    const { message, red } = failuresWithRedSpans(history).find(({ rule }) => rule === ruleByProblemKind[kind])!;
    const named = /(?:on|from|healthy|:) nodes? (\w(?:(?:, | and )\w)*)\b/.exec(message)?.[1]?.split(/, | and /) ?? [];
    const absent = [
      ...headline.red.filter((each) => !red.includes(each)),
      ...named.filter((node) => !red.some((each) => each.startsWith(`${node}: `))),
    ];
    assert.deepEqual(absent, [], [message, ...red].join('\n'));
  });
}

test("every failure is drawn, even beyond the picture's row limit", () => {
  const modules = [...'ABCDEFGHI'].map((letter) => `Shop.${letter}`);
  const history = historyOf(defaultModelConfig, [
    {
      act(cluster) {
        for (const module of modules) cluster.report('c', { kind: 'crash', module, reason: 'boom', place: processOf(module).place! });
      },
    },
  ]);
  assert.deepEqual(
    failuresWithRedSpans(history).map(({ red }, index) => red.includes(`c: ${modules[index]}: crashes`)),
    modules.map(() => true),
  );
});

test('in a deploy, a crash that also occurs without mixed versions is not red', () => {
  const history = deployOf((cluster, isMixed) => {
    cluster.report('b', { kind: 'crash', module: 'Cache', reason: 'boom', place: processOf('Cache').place! });
    if (isMixed) cluster.emit({ type: 'calls', since: cluster.at, node: 'c', outcomes: [{ call: 0, key: 1, error: '(KeyError)' }] });
  });
  assert.deepEqual(
    failuresWithRedSpans(history).map(({ red }) => red),
    [['c: Shop.total: raises or exits']],
  );
});

test('a long observed value is labelled with the elements that it lost', () => {
  const observed = { text: `[${'1, '.repeat(40)}…]`, digest: 'd0', lost: { count: 2, some: ['41', '42'] } };
  const history = historyOf({ ...defaultModelConfig, data: 'state' }, [
    { distort: (look, label) => (label === 'c' ? { ...look, observed } : look) },
  ]);
  assert.ok(failuresWithRedSpans(history)[0]?.red.includes('c: observed: lost 2: 41, 42'));
});

test('nothing is red in the picture of a correct application', () => {
  const history = historyOf({ ...defaultModelConfig, scenarios: ['cut', 'kill'], data: 'writes' });
  assert.doesNotMatch(JSON.stringify(pictureOf(history, judge(history))), /isBlamed/);
});

test('a headline states the failure without the injected fault', () => {
  for (const [kind, expected] of [
    ['overlap', 'Two leaders: b and c'],
    ['write-missing', '2 of 15 writes are missing from all() on node c'],
    ['state-lost', 'State is lost: all()'],
    ['twin', 'Billing runs twice'],
  ] as const)
    assert.equal(judge(failureCases[kind]!.history()).failures[0]?.headline, expected);
});
