// Shrinks the snippets in the VSIX. Many repeat a helper module, and a zip file compresses a repetition only within 32 KB.

/** Minifies a `.code-snippets` file, and follows each snippet with the remaining one that shares the most text with it. */
export function compactSnippets(json: string): string {
  const remaining = Object.entries<{ readonly body: readonly string[] }>(JSON.parse(json));
  const ordered = remaining.splice(0, 1);
  while (remaining.length > 0) {
    const previous = new Set(ordered.at(-1)?.[1].body);
    const shared = remaining.map(([, { body }]) => [...new Set(body.filter((line) => previous.has(line)))].join('').length);
    ordered.push(...remaining.splice(shared.indexOf(Math.max(...shared)), 1));
  }
  return JSON.stringify(Object.fromEntries(ordered));
}
