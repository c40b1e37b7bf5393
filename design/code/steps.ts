/** The steps after a design: those that its code leaves to the user, and the option's own, adapted for a design that has no code. */
import { backtickedName } from '../../core/text/markdown';
import { joinWithAnd } from '../../core/text/words';
import type { UseCase } from '../decide/assessment';
import { recipeLimitationOf } from '../decide/code-limits';
import { forOwnCode, ownNamesIn, referToCode } from '../decide/code-marks';
import type { OptionId } from '../decide/ids';
import { kinds } from '../decide/kinds/index';
import { optionFor } from '../decide/rank';
import type { Recommendation } from '../decide/types';
import type { GeneratedCode, StepKind } from './types';

/** Only Raft's code is withheld for its load. */
const stepsBeyondLimit = [
  'Write your own state machine. The snippets `ra-machine` and `ra-cluster` are a start.',
  'Add new commands instead of changing old ones, because a restart replays the log. Measure it at your peak, also during a restart.',
  'Run the voters with stable names and persistent disks, and add or remove only one at a time.',
];

export function withStepsFor(code: GeneratedCode, { kind, answers }: UseCase, selected: Recommendation): Recommendation {
  const id = selected.option as OptionId;
  const { steps } = optionFor(kinds[kind], id, answers);
  if (code.files.length > 0 || code.exists || !referToCode(steps)) return selected;
  if (code.withheld) return { ...selected, steps: stepsBeyondLimit, watch: selected.watch.filter((text) => !referToCode([text])) };
  const limit = recipeLimitationOf(kind, id);
  if (limit && 'steps' in limit && limit.steps && limit.instead === code.none) return { ...selected, steps: limit.steps };
  const [first, ...rest] = steps.map(forOwnCode);
  const names = ownNamesIn(steps);
  const write = `Write \`${code.module}\` yourself${names.length > 0 ? `, with ${joinWithAnd(names)}` : ''}.`;
  return { ...selected, steps: [`${write} ${first}`, ...rest] };
}

export function stepsOfKind({ notes }: GeneratedCode, ...wanted: readonly StepKind[]): readonly string[] {
  return wanted.flatMap((kind) => notes.flatMap((note) => (note.kind === kind ? note.text : [])));
}

/** What to do before the list “Before you deploy”, in order. `howToAnswer` says how to give the platform where no page asks for it. */
export function nextSteps(
  code: GeneratedCode,
  howToAnswer = 'answer “Where do the nodes run?”, and generate the code again',
): readonly string[] {
  const { needs, manual = [], requirements = [] } = code;
  const hasExamples = requirements.some(({ examples }) => examples?.length);
  const asking = `For deployment files, ${howToAnswer}.`;
  return [
    ...stepsOfKind(code, 'packages', 'code', 'drill'),
    ...new Set(manual.map(({ path }) => `Make the change by hand that the wizard shows for ${backtickedName(path)}.`)),
    ...(needs && !needs.platform && !hasExamples ? [asking] : []),
  ];
}

/** All steps, for the JSON, which has the requirements beside them. */
export function remainingSteps(code: GeneratedCode): readonly string[] {
  const isPending = code.requirements?.some(({ status }) => status !== 'met');
  return [
    ...nextSteps(code),
    ...stepsOfKind(code, 'boot'),
    ...(code.caution ? [code.caution] : []),
    ...stepsOfKind(code, 'deploy'),
    ...(isPending ? ['Before you deploy, make the change under each requirement that is not met, and check each unknown one.'] : []),
    ...stepsOfKind(code, 'running'),
  ];
}
