/** Detects data that was pasted from a chat or web page together with its Markdown code fence. */

/** Returns an error that points at the text's code fence, if it has one. Use it to explain why parsing failed. */
export function codeFenceIn(text: string): { readonly message: string; readonly offset: number } | undefined {
  const offset = text.search(/^\uFEFF? {0,3}(?:```|~~~)/m);
  return offset < 0 ? undefined : { message: 'This is a Markdown code fence. Keep only the text between the fences.', offset };
}
