/** Adapts an option's implementation steps, which assume generated code, for designs that have none. */
import { joinWithAnd } from '../../core/text/words';
import type { KindId, OptionId } from '../decide/ids';
import type { Recommendation } from '../decide/types';
import { recipeLimitationOf } from './limits';
import type { GeneratedCode } from './types';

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
