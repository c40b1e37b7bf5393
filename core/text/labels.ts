/** What an edit is called where it is offered. */

export interface Label {
  /** A menu entry: a short imperative without backticks, of at most 60 characters. It has no name from the user's code. */
  readonly title: string;
  /** Sentences on what the user must know or do that the diff does not show: "Run `mix deps.get`." Shown in the hover and the CLI, and as a message after the edit. */
  readonly caveat?: string | undefined;
}

/** A string is a title without a caveat. */
export function labelOf(label: Label | string): Label {
  if (typeof label === 'string') return { title: label };
  return { title: label.title, ...(label.caveat && { caveat: label.caveat }) };
}
