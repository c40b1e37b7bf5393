/** Looks up causes in the symptom catalogue, and fills in their texts for a diagnosis. */

import { mask } from '../core/text/mask';
import type { Cause, Likelihood, Observation } from './diagnosis';
import { type Placeholders, type ProjectNameMap, placeholderNames, withProjectNames } from './placeholders';
import type { Hypothesis, Symptom } from './symptom';
import { symptoms } from './symptoms';

const placeholderPattern = new RegExp(String.raw`\b(?:${placeholderNames.join('|')})\b`, 'g');

/** Every hypothesis by id, with its symptom, in catalogue order. */
export const hypotheses: ReadonlyMap<string, { readonly symptom: Symptom; readonly hypothesis: Hypothesis }> = new Map(
  symptoms.flatMap((symptom) => symptom.hypotheses.map((hypothesis) => [hypothesis.id, { symptom, hypothesis }] as const)),
);

/** Overrides for a cause's texts, for clusters that the catalogue's wording does not fit. */
export type Wording = Partial<Pick<Hypothesis, 'cause' | 'why' | 'look' | 'shows' | 'fix'>>;

/** Builds a cause from the catalogue; throws for an unknown id. A value that is unsafe in a command is not substituted. */
export function causeOf(
  id: string,
  evidence: readonly Observation[],
  names: ProjectNameMap = {},
  values: Placeholders = {},
  likelihood?: Likelihood,
  wording?: Wording,
): Cause {
  const entry = hypotheses.get(id);
  if (!entry) throw new Error(`The catalogue has no cause \`${id}\`.`);
  const { cause, why, look, shell, onPeer, shows, fix, rules } = { ...entry.hypothesis, ...wording };
  // Substitute project names before placeholder values, because a value from the user's log may itself contain `my_app`.
  const own = (text: string): string => withProjectNames(text, names);
  const command = own(look).replace(placeholderPattern, (name) => {
    const value = values[name as keyof Placeholders];
    return value !== undefined && isSafeInCommand(value) ? value : name;
  });
  const on = values.PEER !== undefined && isSafeInCommand(values.PEER) ? values.PEER : 'the affected node';
  return {
    id,
    symptom: entry.symptom.id,
    title: cause,
    ...(likelihood && { likelihood }),
    why: own(why),
    evidence,
    confirm: { command, shows: own(shows), language: shell ? 'sh' : 'elixir', ...(onPeer && { on }) },
    fix: own(fix),
    rules,
  };
}

/** Whether a value needs no escaping in a shell or an Elixir string, and is neither a flag nor a secret. */
const isSafeInCommand = (value: string): boolean => /^[A-Za-z0-9:][\w.@:-]{0,254}$/.test(value) && mask(value) === value;
