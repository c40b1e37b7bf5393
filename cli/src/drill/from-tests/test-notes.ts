/** What the report says of the tests that have no finding and did not pass on two nodes. */
import { groupBy } from '../../../../core/elixir/facts';
import { isFor, whichLists } from '../../../../core/lab/advice';
import { placeText } from '../../../../core/picture/view-lines';
import { countWithNoun, truncateLine } from '../../../../core/text/words';
import type { Place } from '../../../../lab/history/place';
import type { TestDrillReport, TestWithReason, UnexplainedFailure } from '../../../../lab/two-nodes/result';
import type { PathFormatter } from '../../files/shown-paths';
import { shownPlace } from '../../lab/findings';
import { oneLine } from '../../terminal/text';
import { stackLines } from './failure';
import type { SummaryOptions } from './findings';

const maxListed = 3;

type ListedTest = TestWithReason & { readonly stack?: readonly string[] };

export function testNotes(run: TestDrillReport, shown: PathFormatter, { isVerbose, isBlocked }: SummaryOptions): readonly string[] {
  const { ran, failing, inconclusive, notRun, tagged } = run.tests;
  const most = isVerbose ? Infinity : maxListed;
  const at = (place: Place) => placeText(shownPlace(place, shown));
  const more = (count: number) => (count > 0 ? [`  … and ${count} more${whichLists('--verbose')}.`] : []);

  function byReason(title: string, tests: readonly ListedTest[]): readonly string[] {
    // The fence's advice ends a reason, and must not be cut off.
    const lineOf = ({ reason }: ListedTest) => truncateLine(reason.trim().split('\n')[0] ?? '', isBlocked || isVerbose ? Infinity : 200);
    const groups = [...groupBy(tests, (test) => (isVerbose && test.stack?.length ? test.id : lineOf(test))).values()];
    groups.sort((a, b) => b.length - a.length);
    const lines = groups
      .slice(0, most)
      .flatMap(([first, ...others]) => [
        `  ${oneLine(`${at(first)}${others.length > 0 ? ` and ${others.length} more` : ''}: ${lineOf(first)}`)}`,
        ...stackLines(isVerbose ? (first.stack ?? []) : []).map((line) => `    ${oneLine(line)}`),
      ]);
    return tests.length > 0 ? [title, ...lines, ...more(groups.slice(most).flat().length)] : [];
  }

  const inFull = ({ test, message, steps, stack }: UnexplainedFailure) =>
    [
      `${test.name} (${at(test)}): ${message}`,
      ...steps.map(({ node, text, place }, index) => `  ${index + 1}. node ${node}: ${text}${place ? `  ${at(place)}` : ''}`),
      ...stackLines(stack).map((line) => `  ${line}`),
    ].map((line) => `  ${oneLine(line)}`);

  const unknown = run.unexplained.filter(({ blame }) => blame === 'unknown');
  const local = run.unexplained.filter(({ blame }) => blame === 'test');
  const stackHint = failing.length > 0 && !isVerbose && isFor('terminal') ? ' --verbose shows the stack traces.' : '';
  return [
    ...(unknown.length > 0
      ? [
          `No store explains ${countWithNoun(unknown.length, 'failure')} on two nodes. If a test is meant for one node, give it \`@tag :one_node\`.`,
        ]
      : []),
    ...unknown.slice(0, most).flatMap(inFull),
    ...more(unknown.length - most),
    ...byReason(
      `Not judged: ${countWithNoun(local.length, 'test')}, whose own code depends on one node.`,
      local.map(({ test, message, stack }) => ({ ...test, reason: `${test.name}: ${message}`, stack })),
    ),
    ...byReason(
      `Left out: ${failing.length} of ${countWithNoun(ran, 'test')}, which already ${failing.length === 1 ? 'fails' : 'fail'} on one node.${stackHint}`,
      failing,
    ),
    ...byReason(`Inconclusive on two nodes: ${countWithNoun(inconclusive.length, 'test')}.`, inconclusive),
    ...(tagged > 0 ? [`Kept on one node by \`@tag :one_node\`: ${countWithNoun(tagged, 'test')}.`] : []),
    ...(notRun > 0
      ? [oneLine(`Not run on two nodes: ${countWithNoun(notRun, 'test')}${run.stopped ? `, because ${run.stopped.message}` : '.'}`)]
      : []),
    ...run.notes.map(oneLine),
  ];
}
