/** The application's values in a drill: long ones are shown as a difference, and secrets are masked without making two values equal. */
import assert from 'node:assert/strict';
import test from 'node:test';
import * as fc from 'fast-check';
import { ObservationDiffer } from '../../../../lab/drill/cluster/comparison';
import { consoleNameOf } from '../../../../lab/drill/cluster/console-name';
import { judge } from '../../../../lab/drill/judge/judge';
import { parseHistoryFile } from '../../../../lab/drill/saved/history-file';
import { SecretMasker } from '../../../../lab/drill/saved/secrets';
import type { Look, ObservedValue } from '../../../../lab/history/drill';
import { historyOf, type ModelConfig, placeOf } from '../../../support/drill-model';

const baseDesign: ModelConfig = { nodes: 3, scenarios: ['kill'], registry: 'global', delay: 1, data: 'state', dice: [5] };
const empty: Look = { peers: [], names: [], views: [], processes: {}, broken: [], unread: [] };
const names = new Map([...'ab'].map((label) => [label, `${label}@127.0.0.1`]));
const shared = Array.from({ length: 5000 }, (_, index) => `"shared-${index}"`);

/** Compares one observed list per node. Like the agent, omits the elements of a value whose digest is already known. */
function compared(comparison: ObservationDiffer, ...lists: readonly (readonly string[])[]): readonly ObservedValue[] {
  const looks = lists.map((elements) => {
    const digest = elements.join();
    return {
      ...empty,
      observed: { text: `[${elements.join(', ')}]`.slice(0, 300), digest, ...(!comparison.known.includes(digest) && { elements }) },
    };
  });
  return comparison.compare(looks).map((look) => look?.observed as ObservedValue);
}

/** Returns the failure details when nodes b and c observe `lists` after a is killed. `before` is the value before the kill. */
function detailsOf(before: readonly string[] | undefined, ...lists: readonly (readonly string[])[]): readonly string[] {
  const comparison = new ObservationDiffer(names, new SecretMasker().hide);
  if (before) comparison.expected = compared(comparison, before)[0]?.digest;
  compared(comparison, ...lists);
  const [b, c] = compared(comparison, ...lists) as [ObservedValue, ObservedValue];
  const history = historyOf(baseDesign, [{ distort: (look, label) => ({ ...look, observed: label === 'b' ? b : c }) }]);
  const expressions = before ? history.drill.expressions : { observe: { text: 'all()' } };
  return judge({ ...history, drill: { ...history.drill, expressions } }).failures[0]?.details.slice(0, -1) ?? [];
}

test('long values are shown as the elements that differ', () => {
  const header = 'The elements that not all nodes have:';
  assert.deepEqual(detailsOf(undefined, [...shared, ':b'], [...shared, ':c', ':c']), [header, 'node b: :b', 'node c: :c, :c']);
  assert.deepEqual(detailsOf(undefined, [...shared, '"shared-1"'], shared), [header, 'node b: "shared-1"', 'node c: none of them']);
  assert.match(detailsOf(undefined, shared, [])[1] ?? '', /^node b: "shared-0", .*, and 4990 more$/);
  assert.match(detailsOf(undefined, shared, [...shared].reverse())[0] ?? '', /same elements, in a different order/);
  assert.deepEqual(detailsOf(undefined, ['1'], ['2']), ['node b: [1]', 'node c: [2]']);
  const long = (end: string) => [`"${'x'.repeat(900)}${end}"`];
  assert.match(detailsOf(undefined, long('one'), long('two')).join('\n'), /node b: "x+ … x+one"\nnode c: "x+ … x+two"$/);
  assert.deepEqual(detailsOf(shared, shared.slice(0, -1), [...shared, ':new']), [
    'node b: lost 1 element ("shared-4999")',
    'node c: gained 1 element (:new)',
  ]);
});

test('an observed value mentions a node only if it contains the exact node name', () => {
  const [value] = compared(new ObservationDiffer(names, String), [
    ':"data@127.0.0.1"',
    ':"rem-1-a@127.0.0.1"',
    '"a@127.0.0.10"',
    'at: "b@127.0.0.1"',
  ]);
  assert.deepEqual(
    Object.entries(value?.nodes ?? {}).map(([label, { text }]) => [label, text]),
    [['b', 'at: "b@127.0.0.1"']],
  );
});

test('in a long value, a takeover may change a node name, but a loss beside it is reported', () => {
  const owner = (label: string) => [`owner: :"${label}@127.0.0.1"`, `"worker-${label}@127.0.0.1"`];
  const after = (elements: readonly string[]) => {
    const differ = new ObservationDiffer(names, String);
    const [expected] = compared(differ, [...shared, ...owner('a')]) as [ObservedValue];
    differ.expected = expected.digest;
    const [observed] = compared(differ, elements) as [ObservedValue];
    const history = historyOf(baseDesign, [{ distort: (look) => ({ ...look, observed }) }]);
    const clusters = history.clusters.map((timeline) => ({
      ...timeline,
      events: timeline.events.map((event) => (event.type === 'expected' ? { ...event, observed: expected } : event)),
    }));
    return judge({ ...history, clusters })
      .failures.flatMap(({ details }) => details)
      .join('\n');
  };
  assert.equal(after([...shared, ...owner('b')]), '');
  assert.match(after(owner('b')), /lost 5002 elements/);
  assert.match(after([...shared.slice(1), '"other"', ...owner('a')]), /lost 1 element /);
  assert.match(after(shared), /lost 2 elements/);
});

test('a secret is masked before a long element is cut', () => {
  const withKey = (end: string) => [`%{note: "${'x'.repeat(200)}", api_key: "${'hunter2'.repeat(30)}${end}"}`];
  const text = detailsOf(undefined, withKey('1'), withKey('2')).join('\n');
  assert.doesNotMatch(text, /hunter2/);
  assert.match(text, /api_key: \*\*\*2\}\n.*api_key: \*\*\*1\}$/);
});

test('masking keeps different texts different, and is stable', async () => {
  const secret = fc.stringMatching(/^Zq[a-z0-9]{1,4}$/);
  const forms = [(s: string) => `{:token, "${s}"}`, (s: string) => `"redis://u:${s}@host"`, (s: string) => `[url: "redis://u:${s}…`];
  forms.push(
    (s) => `[{"x-api-key", "${s}"}]`,
    (s) => `body: "{\\"password\\":\\"${s}\\"}"`,
  );
  const property = fc.property(secret, secret, fc.constantFrom(...forms), (one, other, form) => {
    const { hide } = new SecretMasker();
    const [first, second] = [hide(form(one)), hide(form(other))];
    assert.doesNotMatch(first + second, /Zq/);
    assert.equal(first === second, one === other);
    assert.equal(new SecretMasker().hide(second), second);
  });
  await fc.assert(property, { seed: 1 });
  for (const text of ['{:token_cache, :"a@127.0.0.1"}', '"https://example.com/a/long/pa…'])
    assert.equal(new SecretMasker().hide(text), text);
});

test('a history of an earlier release is masked when it is read, and keeps its verdict', () => {
  const history = historyOf(baseDesign, [
    {
      throughout: (look) => ({
        ...look,
        names: look.names.map((holder) => ({ ...holder, name: holder.name.replace(':game, "', ':token, "hunter2') })),
      }),
      act: (cluster) =>
        cluster.report('c', { kind: 'crash', module: 'Peers', reason: 'no :x in [password: "hunter2"]', place: placeOf('Peers') }),
    },
  ]);
  const [read] = parseHistoryFile(JSON.stringify({ format: 'netsplit-drill-history', version: 1, drills: [history] })).drills;
  assert.ok(read);
  assert.doesNotMatch(JSON.stringify(read), /hunter2/);
  const [before, after] = [judge(history), judge(read)].map(({ failures, watched }) => [
    failures.map(({ message }) => message),
    watched.names.length,
  ]);
  assert.deepEqual(after, before);
});

test("the console is named like a release's remote shell, unless the drill names it", () => {
  const members = ['shop@10.0.0.1', 'b@10.0.0.1'];
  assert.match(consoleNameOf({}, members), /^rem-\w+-shop@10\.0\.0\.1$/);
  assert.equal(consoleNameOf({ consoleName: 'debug' }, members), 'debug@10.0.0.1');
  assert.throws(() => consoleNameOf({ consoleName: 'b' }, members), /is a node of the cluster/);
  assert.throws(() => consoleNameOf({ consoleName: 'debug@laptop' }, members), /long and with short names/);
});
