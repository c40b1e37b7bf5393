/** Detects syntax errors in `mix.lock`: unresolved merge conflicts, and unbalanced quotes or brackets. */
import { type ReadProblem, syntaxError } from '../text/problem';

const closers: Readonly<Record<string, string>> = { '{': '}', '[': ']' };

export function lockError(text: string): ReadProblem | undefined {
  const conflict = text.search(/^(?:<{7}|={7}|>{7})/m);
  if (conflict >= 0) return syntaxError(conflict, 'unresolved merge conflict');
  const start = text.search(/^[ \t]*[^\s#]/m);
  if (start >= 0 && !text.slice(start).trimStart().startsWith('%{')) return syntaxError(start, 'expected a map, `%{…}`');
  const open: { readonly closer: string; readonly offset: number }[] = [];
  for (const { 0: token, index: offset } of text.matchAll(/#.*|"[^"\r\n]*"|["{}[\]]/g)) {
    const closer = closers[token];
    if (closer) open.push({ closer, offset });
    else if (token === '"') return syntaxError(offset, 'missing closing quote');
    else if (/^[}\]]/.test(token) && open.pop()?.closer !== token) return syntaxError(offset, `unexpected \`${token}\``);
  }
  const last = open.at(-1);
  return last && syntaxError(last.offset, `missing \`${last.closer}\``);
}
