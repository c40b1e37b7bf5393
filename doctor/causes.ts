/** The causes of the catalogue by id, as a diagnosis shows them. */

import { mask } from '../core/text/mask';
import type { Cause, Likelihood, Observation } from './diagnosis';
import { type OwnNames, type Placeholders, placeholderNames, withOwnNames } from './placeholders';
import type { Hypothesis, Symptom } from './symptom';
import { symptoms } from './symptoms';

const placeholder = new RegExp(String.raw`\b(?:${placeholderNames.join('|')})\b`, 'g');

/** In the order of the catalogue. */
export const hypotheses: ReadonlyMap<string, { readonly symptom: Symptom; readonly hypothesis: Hypothesis }> = new Map(
  symptoms.flatMap((symptom) => symptom.hypotheses.map((hypothesis) => [hypothesis.id, { symptom, hypothesis }] as const)),
);

/** Replaces parts of a cause where the catalogue's do not fit the cluster. */
export type Wording = Partial<Pick<Hypothesis, 'cause' | 'why' | 'look' | 'shows' | 'fix'>>;

/** Throws for an id that the catalogue does not have. A value that is not safe in a command leaves its placeholder there. */
export function causeOf(
  id: string,
  evidence: readonly Observation[],
  names: OwnNames = {},
  values: Placeholders = {},
  likelihood?: Likelihood,
  wording?: Wording,
): Cause {
  const entry = hypotheses.get(id);
  if (!entry) throw new Error(`The catalogue has no cause \`${id}\`.`);
  const { cause, why, look, shell, onPeer, shows, fix, rules } = { ...entry.hypothesis, ...wording };
  // Names go in before the values do: a value from the user's log may itself contain `my_app`.
  const own = (text: string): string => withOwnNames(text, names);
  const command = own(look).replace(placeholder, (name) => {
    const value = values[name as keyof Placeholders];
    return value !== undefined && isSafe(value) ? value : name;
  });
  const on = values.PEER !== undefined && isSafe(values.PEER) ? values.PEER : 'the affected node';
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

/** Means only itself in a shell and in an Elixir string, and is neither a flag nor a secret. */
const isSafe = (value: string): boolean => /^[A-Za-z0-9:][\w.@:-]{0,254}$/.test(value) && mask(value) === value;
