/** The title and caveat with which an edit is shown to the user. */
import { joinWithAnd } from './words';

export interface Label {
  /** The menu entry: an imperative of at most 60 characters, without backticks or names from the user's code. */
  readonly title: string;
  /**
   * Anything that the user must know or do beyond the diff, in sentences: "Run `mix deps.get`." Shown in the CLI, and in the editor's
   * preview or a message after the edit.
   */
  readonly caveat?: string | undefined;
  /** The edit takes effect only once something connects the nodes. VS Code then offers the wizard. */
  readonly needsDiscovery?: boolean;
}

/** A string is a title without a caveat. */
export function labelOf(label: Label | string): Label {
  if (typeof label === 'string') return { title: label };
  return { title: label.title, ...(label.caveat && { caveat: label.caveat }), ...(label.needsDiscovery && { needsDiscovery: true }) };
}

/**
 * Deduplicates the caveats of a finding's suggestions. `own` has each suggestion's unique sentences, and `shared` those that several have
 * in common.
 */
export function caveatsOf(labels: readonly Label[]): { readonly own: readonly string[]; readonly shared: readonly string[] } {
  const sentences = labels.map(({ caveat }) => caveat?.split(/(?<=\.) (?=[A-Z`])/) ?? []);
  const holdersOf = (sentence: string) => sentences.flatMap((ofOne, index) => (ofOne.includes(sentence) ? [index + 1] : []));
  const shared = new Map<string, string>();
  for (const sentence of new Set(sentences.flat())) {
    const holders = holdersOf(sentence);
    const lead = holders.length === labels.length ? 'For each suggestion:' : `For suggestions ${joinWithAnd(holders)}:`;
    if (holders.length > 1) shared.set(lead, `${shared.get(lead) ?? lead} ${sentence}`);
  }
  return { own: sentences.map((ofOne) => ofOne.filter((one) => holdersOf(one).length === 1).join(' ')), shared: [...shared.values()] };
}

/** Introduces the reason why a finding has no edit. `place` is its `path:line`, if it has one. */
export const describeNoEdit = (message: string, place?: string): string =>
  `There is no quick fix${place === undefined ? '.' : ` because of ${place}:`} ${message}`;
