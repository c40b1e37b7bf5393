/** Detects syntax errors in `mix.lock`: unresolved merge conflicts, and unbalanced quotes or brackets. */
import { matchDelimiters } from '../elixir/delimiters';
import { type ReadProblem, syntaxError } from '../text/problem';

export function lockError(text: string): ReadProblem | undefined {
  const conflict = text.search(/^(?:<{7}|={7}|>{7})/m);
  if (conflict >= 0) return syntaxError(conflict, 'unresolved merge conflict');
  const start = text.search(/^[ \t]*[^\s#]/m);
  if (start >= 0 && !text.slice(start).trimStart().startsWith('%{')) return syntaxError(start, 'expected a map, `%{…}`');
  return matchDelimiters(text).problem;
}
