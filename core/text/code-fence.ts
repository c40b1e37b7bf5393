/** Data that was pasted from a chat or a page, with the Markdown around it. */

/** The error for a text that cannot be parsed, if it has a code fence. */
export function codeFenceIn(text: string): { readonly message: string; readonly offset: number } | undefined {
  const offset = text.search(/^\uFEFF? {0,3}(?:```|~~~)/m);
  return offset < 0 ? undefined : { message: 'This is a Markdown code fence. Keep only the text between the fences.', offset };
}
