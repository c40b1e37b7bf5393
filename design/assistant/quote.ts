/** Code and logs as data in a prompt. */
import { mask } from '../../core/text/mask';

/** Masks secrets, and fences the text with more backticks than it has in a row. */
export function quoted(text: string): string {
  const body = mask(text);
  const longest = (body.match(/`+/g) ?? []).reduce((most, run) => Math.max(most, run.length), 2);
  const fence = '`'.repeat(longest + 1);
  return `${fence}text\n${body}\n${fence}`;
}
