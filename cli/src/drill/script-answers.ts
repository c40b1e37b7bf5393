/** What the `on` calls of a scripted drill returned. A pass in which every call was refused proves nothing, so the reports show them. */
import { whichLists } from '../../../core/lab/advice';
import { distinctBy, groupBy } from '../../../core/text/collections';
import { countWithNoun, joinWithAnd, truncateLine } from '../../../core/text/words';
import type { DrillHistory } from '../../../lab/history/drill';
import type { ScriptCall } from '../../../lab/history/script';
import type { JudgedDrill } from './findings';

/** For each line of the script and each class of result, so that a loop's successes do not crowd out its one refusal. */
const maxAnswersShown = 3;

const answerKeyOf = ({ place, text, outcome, answer }: ScriptCall): string => JSON.stringify([place.line, text, outcome, answer]);

/** Returns the calls of all runs, without those that repeat a result on the same node. */
export function distinctAnswers({ clusters }: DrillHistory): readonly ScriptCall[] {
  const calls = clusters.flatMap(({ events }) => events.filter((event) => event.type === 'script-call'));
  return distinctBy(calls, (call) => `${call.node} ${answerKeyOf(call)}`);
}

/** Returns a line for each result, with the nodes that gave it. A failed script has none, since its failure has a timeline. */
export function answerLines({ history, result }: Omit<JudgedDrill, 'picture'>): readonly string[] {
  if (result.scenarios.some(({ scenario, status }) => scenario === 'steps' && status === 'failed')) return [];
  const answers = [...groupBy(distinctAnswers(history), answerKeyOf).values()].sort(([x], [y]) => x.place.line - y.place.line);
  const kinds = groupBy(answers, ([call]) => JSON.stringify([call.place.line, call.text, call.outcome, call.class]));
  const beyondLimit = new Set([...kinds.values()].flatMap((same) => same.slice(maxAnswersShown)));
  const lines = answers.flatMap((calls) => (beyondLimit.has(calls) ? [] : answerLine(calls)));
  const omitted = answers.length - lines.length;
  return omitted > 0 ? [...lines, `  … ${countWithNoun(omitted, 'other result')}${whichLists('--format json')}`] : lines;
}

function answerLine(calls: readonly [ScriptCall, ...ScriptCall[]]): string {
  const [{ place, text, outcome, answer }] = calls;
  const where = `line ${place.line}, on ${joinWithAnd(calls.map(({ node }) => node).sort())}:`;
  return `  ${where} ${truncateLine(text, 80)} ${outcome} ${truncateLine(answer, 120)}`;
}
