/** What an edit is called where it is offered. */
import { enumerated } from './words';

export interface Label {
  /** A menu entry: a short imperative without backticks, of at most 60 characters. It has no name from the user's code. */
  readonly title: string;
  /** Sentences on what the user must know or do that the diff does not show: "Run `mix deps.get`." The hover, the preview and the CLI show it. */
  readonly caveat?: string | undefined;
}

/** A string is a title without a caveat. */
export function labelOf(label: Label | string): Label {
  if (typeof label === 'string') return { title: label };
  return { title: label.title, ...(label.caveat && { caveat: label.caveat }) };
}

/** The caveats of a finding's suggestions with each sentence once: what only one of them says, and what several have in common. */
export function caveatsOf(labels: readonly Label[]): { readonly own: readonly string[]; readonly shared: readonly string[] } {
  const sentences = labels.map(({ caveat }) => caveat?.split(/(?<=\.) (?=[A-Z`])/) ?? []);
  const holdersOf = (sentence: string) => sentences.flatMap((ofOne, index) => (ofOne.includes(sentence) ? [index + 1] : []));
  const shared = new Map<string, string>();
  for (const sentence of new Set(sentences.flat())) {
    const holders = holdersOf(sentence);
    const lead = holders.length === labels.length ? 'For each suggestion:' : `For suggestions ${enumerated(holders)}:`;
    if (holders.length > 1) shared.set(lead, `${shared.get(lead) ?? lead} ${sentence}`);
  }
  return { own: sentences.map((ofOne) => ofOne.filter((one) => holdersOf(one).length === 1).join(' ')), shared: [...shared.values()] };
}
