/** What the `on` calls of a scripted drill returned. A pass in which every call was refused proves nothing, so the reports show them. */
import { countWithNoun, joinWithAnd, truncateLine } from '../../../core/text/words';
import type { DrillHistory } from '../../../lab/history/drill';
import type { ScriptCall } from '../../../lab/history/script';
import { type Colours, oneLine } from '../terminal/text';
import type { JudgedDrill } from './findings';

/** For each line of the script and each class of result, so that a loop's successes do not crowd out its one refusal. */
const maxAnswersShown = 3;

const answerKeyOf = ({ place, text, outcome, answer }: ScriptCall): string => JSON.stringify([place.line, text, outcome, answer]);

/** Returns the calls of all runs, without those that repeat a result on the same node. */
export function distinctAnswers({ clusters }: DrillHistory): readonly ScriptCall[] {
  const calls = clusters.flatMap(({ events }) => events.filter((event) => event.type === 'script-call'));
  return [...new Map(calls.map((call) => [`${call.node} ${answerKeyOf(call)}`, call])).values()];
}

/** Returns a line for each result, with the nodes that gave it. A failed script has none, since its failure has a timeline. */
export function answerLines({ history, result }: Omit<JudgedDrill, 'picture'>, colours: Colours): readonly string[] {
  if (result.scenarios.some(({ scenario, status }) => scenario === 'steps' && status === 'failed')) return [];
  const answers = new Map<string, { readonly call: ScriptCall; readonly nodes: readonly string[] }>();
  for (const call of distinctAnswers(history))
    answers.set(answerKeyOf(call), { call, nodes: [...(answers.get(answerKeyOf(call))?.nodes ?? []), call.node].sort() });
  const counts = new Map<string, number>();
  const lines: string[] = [];
  for (const { call, nodes } of [...answers.values()].sort((x, y) => x.call.place.line - y.call.place.line)) {
    const kind = JSON.stringify([call.place.line, call.text, call.outcome, call.class]);
    const count = (counts.get(kind) ?? 0) + 1;
    counts.set(kind, count);
    if (count > maxAnswersShown) continue;
    const where = colours.dim(oneLine(`line ${call.place.line}, on ${joinWithAnd(nodes)}:`));
    lines.push(`  ${where} ${oneLine(`${truncateLine(call.text, 80)} ${call.outcome} ${truncateLine(call.answer, 120)}`)}`);
  }
  const omitted = answers.size - lines.length;
  return omitted > 0 ? [...lines, `  … ${countWithNoun(omitted, 'other result')}, which --format json lists`] : lines;
}
