/** The steps after a design: those that its code leaves to the user, and the option's own, adapted for a design that has no code. */
import { backtickedName } from '../../core/text/markdown';
import { joinWithAnd } from '../../core/text/words';
import type { KindId, OptionId } from '../decide/ids';
import type { Recommendation } from '../decide/types';
import { recipeLimitationOf } from './limits';
import type { GeneratedCode, StepKind } from './types';

/** Matches an unqualified function or attribute in backticks, which refers to the generated module. */
const unqualifiedNamePattern = /`(?:[a-z_]+[?!]?(?:\/\d|\([a-z_, ]*\))|@\w+)`/g;

/** Whether a text refers to the generated module or its functions. */
export function namesGeneratedCode(text: string): boolean {
  return text.search(unqualifiedNamePattern) >= 0 || /\bgenerated\b/.test(text);
}

export function withStepsFor(code: GeneratedCode, kind: KindId, selected: Recommendation): Recommendation {
  if (code.files.length > 0 || code.exists) return selected;
  const text = selected.steps.join(' ');
  const names = [...new Set(text.match(unqualifiedNamePattern))];
  if (!namesGeneratedCode(text)) return selected;
  const limit = recipeLimitationOf(kind, selected.option as OptionId);
  if (limit && 'steps' in limit && limit.steps && limit.instead === code.none) return { ...selected, steps: limit.steps };
  const yours = (step: string) => step.replace(/\bthe generated\b/g, 'your').replace(/ as generated|\bgenerated /g, '');
  const [first, ...rest] = selected.steps.map(yours);
  const write = `Write \`${code.module}\` yourself${names.length > 0 ? `, with ${joinWithAnd(names)}` : ''}.`;
  return { ...selected, steps: [`${write} ${first}`, ...rest], watch: selected.watch.map(yours) };
}

export function stepsOfKind({ notes, noteKinds = {} }: GeneratedCode, ...kinds: readonly StepKind[]): readonly string[] {
  return kinds.flatMap((kind) => notes.filter((note) => (noteKinds[note] ?? 'code') === kind));
}

/** What to do before the list “Before you deploy”, in order. `howToAnswer` says how to give the platform where no page asks for it. */
export function nextSteps(code: GeneratedCode, howToAnswer = ''): readonly string[] {
  const { needs, manual = [] } = code;
  const asking = `For files and examples that fit your platform, answer “Where do the nodes run?”${howToAnswer}, and generate the code again.`;
  return [
    ...stepsOfKind(code, 'packages', 'code', 'drill'),
    ...new Set(manual.map(({ path }) => `Make the change by hand that the wizard shows for ${backtickedName(path)}.`)),
    ...(needs && !needs.platform ? [asking] : []),
  ];
}

/** All steps, for the JSON, which has the requirements beside them. */
export function remainingSteps(code: GeneratedCode): readonly string[] {
  const isPending = code.requirements?.some(({ status }) => status !== 'met');
  return [
    ...nextSteps(code),
    ...stepsOfKind(code, 'boot', 'deploy'),
    ...(isPending ? ['Before you deploy, make the change under each requirement that is not met, and check each unknown one.'] : []),
    ...stepsOfKind(code, 'running'),
  ];
}
