/** Splits identifiers into words, for heuristics on names. */

import { type FileFacts, functionClauseOf } from '../../elixir/facts';
import { descendants, type Expr } from '../../elixir/ir';
import { countSteps } from '../../elixir/step-budget';
import { isOneOf } from '../../text/one-of';

/** The words of every name in an expression, in lower case: `Enum.count(state.granted_votes)` → count, state, granted, votes. */
export const wordsOfExprs = (...exprs: readonly Expr[]): ReadonlySet<string> =>
  new Set(exprs.flatMap((root) => [...descendants(root)].flatMap(namesIn)).flatMap(splitIntoWords));

function namesIn(e: Expr): readonly string[] {
  countSteps();
  if (e.kind === 'call') return /^(?:Kernel|Enum|Map|MapSet|List|Keyword)$/.test(e.module ?? '') ? [e.name] : [e.name, e.module ?? ''];
  return e.kind === 'atom'
    ? [e.value]
    : 'name' in e && isOneOf(e.kind, 'variable', 'field', 'attribute', 'alias', 'capture')
      ? [e.name]
      : [];
}

/** Returns the words in the name of the enclosing function. */
export const functionWords = (file: FileFacts, e: Expr): ReadonlySet<string> =>
  new Set(splitIntoWords(functionClauseOf(file, e)?.def.name ?? ''));

/** The words of a name, in lower case: `grantedVotes`, `granted_votes?` → granted, votes. */
export function splitIntoWords(name: string): readonly string[] {
  return name.split(/[^A-Za-z0-9]+|(?<=[a-z0-9])(?=[A-Z])/).flatMap((word) => (word === '' ? [] : word.toLowerCase()));
}

/** Whether a word of the name matches. */
export const hasWord = (name: string, word: RegExp): boolean => splitIntoWords(name).some((each) => word.test(each));

/** Converts `ReadRepo` to `read_repo`. */
export const snakeCaseOf = (name: string): string => name.replace(/(?<=[a-z\d])(?=[A-Z])/g, '_').toLowerCase();

/** Whether the name suggests a lock: `with_lock`, `lock_account`. */
export const isLockName = (name: string): boolean => hasWord(name, /^(?:lock(?:s|ed)?|mutex)$/);

/** Whether the name suggests exclusive ownership: a lease, leadership or a lock. */
export const isLeaseName = (name: string): boolean => hasWord(name, /^(?:leases?|leader(?:ship)?|lock|mutex)$/);

/** Whether the name suggests a pid or reference, which as a key is unique to one process. */
export const isPidOrRefName = (name: string): boolean => /(?:^|_)(?:pid|ref|parent|caller)$/.test(name);
