/**
 * Detects a race or drill file that fails on the old commit only because it calls a function that the fix adds. That does not reproduce the
 * bug.
 */
import type { Check } from './result';

/** Marks the check inconclusive if it hit an undefined function that is named in `source`, the text of its file. */
export function inconclusiveIfFunctionMissing(check: Check, source: string): Check {
  const said = JSON.stringify([check.reason, check.failures, check.calls]);
  const missing = [...said.matchAll(/\b[A-Z][\w.]{0,200}\.([a-z_]\w{0,200}[?!]?)\/\d{1,3}(?=(?:, which)? is undefined)/g)];
  const words = new Set(source.match(/\w+[?!]?/g));
  const name = missing.find(([, called = '']) => words.has(called))?.[0];
  if (name === undefined) return check;
  const reason = `the file calls ${name}, which that version lacks. Use functions that both versions have, or commit this one first.`;
  return { ...check, status: 'inconclusive', reason, failures: [], inTurn: undefined };
}
